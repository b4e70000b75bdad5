package io.penstock.controlplane.streams.object;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.Refusals.refusal;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class ObjectContentsTest extends TenantWithBroker {
    /** The SHA-256 of "abc". */
    private static final String DIGEST = "ungWv48Bz+pBQUDeXa4iI7ADYaOWF3qctBD/YfIAFa0=";

    private static final String META_OF_I = "$O.B.M.aQ==";

    @BeforeEach
    void makeABucket() {
        ok(post("/objects", "name:'B'"));
    }

    @Test
    void anObjectIsStoredInChunksReplacedOnlyByAWholeOneAndDeletedWithItsChunks() {
        String large = "0123456789abcdef".repeat(5 << 13) + "!";
        assertHas(
                ok(upload("i?description=d", large, Map.of())).body(), "name:'i',description:'d',size:655361,chunks:6");
        assertThat(refused(upload("i?create_only=true", "abc", Map.of()))).isEqualTo("already_exists");
        assertThat(refused(upload("i", "abd", Map.of("Repr-Digest", "sha-256=:" + DIGEST + ":"))))
                .isEqualTo("validation_failed");
        assertThat(refused(upload("i", "abc", Map.of("Repr-Digest", "sha-256=" + DIGEST))))
                .isEqualTo("invalid_request");
        assertThat(info("OBJ_B").messages()).isEqualTo(7);
        assertThat(download("i").raw().body()).isEqualTo(large);

        ok(upload("i", "abc", Map.of("Repr-Digest", "sha-256=:" + DIGEST + ":")));
        assertThat(download("i").header("Repr-Digest")).isEqualTo("sha-256=:" + DIGEST + ":");
        assertThat(info("OBJ_B").messages()).isEqualTo(2);

        ok(delete("/objects/B/items/i"));
        assertThat(info("OBJ_B").messages()).isOne();
        assertHas(answers.bodies(META_OF_I).getLast(), "deleted:true,size:0,chunks:0,digest:''");
        assertThat(download("i").status()).isEqualTo(404);

        ok(upload("-?name=" + "n".repeat(1024), "", Map.of()));
        assertThat(refused(upload("-?name=" + "n".repeat(1025), "", Map.of()))).isEqualTo("name");
        configure("OBJ_B", "sealed:true");
        assertThat(refused(upload("i", "abc", Map.of()))).isEqualTo("state_conflict");
    }

    @Test
    void aDownloadFollowsOneLinkAndRefusesADamagedObject() {
        store("$O.B.C.n", "abc", Map.of());
        String whole = "name:'i',nuid:'n',size:3,digest:'SHA-256=" + DIGEST + "'";
        Map.of(
                        ",size:2",
                        "hold more",
                        ",size:4",
                        "only 3 of its 4",
                        ",nuid:'*'",
                        "names no chunks",
                        ",digest:''",
                        "no SHA-256",
                        ",digest:'SHA-256=" + "A".repeat(43) + "'",
                        "does not match",
                        ",options:{link:{bucket:'B'}}",
                        "is a link",
                        ",options:{link:{bucket:'B',name:'i'}}",
                        "is a link")
                .forEach((damage, reason) -> {
                    store(META_OF_I, json(whole + damage).toString(), Map.of());
                    assertThat(download("i").text("detail")).contains(reason);
                });

        store(META_OF_I, json(whole).toString(), Map.of());
        store(
                "$O.B.M.ag==",
                json("name:'j',options:{link:{bucket:'B',name:'i'}}").toString(),
                Map.of());
        store("$O.B.M.aw==", "not JSON", Map.of());
        assertThat(download("j").raw().body()).isEqualTo("abc");
        assertThat(get("/objects/B/items").body().path("data")).hasSize(2);

        store(META_OF_I, json(whole + ",nuid:'*'").toString(), Map.of());
        ok(delete("/objects/B/items/i"));
        assertThat(answers.requests("STREAM.PURGE.OBJ_B")).isEmpty();
    }

    @Test
    void chunksOfAnUnansweredUploadGoLaterUnlessItWasStored() throws SQLException {
        ObjectUploads uploads = bean(ObjectUploads.class);
        answers.fail(META_OF_I, ErrorCode.BROKER_TIMEOUT);
        assertThat(refused(upload("i", "abc", Map.of()))).isEqualTo("broker_timeout");
        answers.forget(META_OF_I);
        DueTasks.Task cleaning = task("object.upload");

        store(META_OF_I, answers.requests(META_OF_I).getFirst().payload(), Map.of());
        uploads.run(cleaning);
        assertThat(download("i").raw().body()).isEqualTo("abc");

        store(META_OF_I, json("name:'i',nuid:'other'").toString(), Map.of("Nats-Rollup", "sub"));
        answers.fail("STREAM.PURGE.OBJ_B", ErrorCode.BROKER_ERROR);
        assertThat(refusal(() -> uploads.run(cleaning))).isEqualTo("BROKER_ERROR");
        answers.fail("STREAM.PURGE.OBJ_B", ErrorCode.NOT_FOUND);
        assertThat(refusal(() -> uploads.run(cleaning))).isNull();
        answers.forget("STREAM.PURGE.OBJ_B");
        uploads.run(cleaning);
        assertThat(info("OBJ_B").messages()).isOne();

        answers.on(META_OF_I, error(400, 10071, "wrong last sequence"));
        assertThat(refused(upload("i", "abc", Map.of()))).isEqualTo("version_mismatch");
        assertThat(answers.requests(META_OF_I).getLast().headers())
                .containsEntry("Nats-Expected-Last-Subject-Sequence", "3");
        assertThat(info("OBJ_B").messages()).isOne();
        force("delete from due_task where kind = 'object.upload' and");
    }

    private Answer upload(String item, String content, Map<String, String> headers) {
        return tenant.api().call("PUT", tenant.accountPath() + "/objects/B/contents/" + item, content, headers);
    }

    private Answer download(String item) {
        return get("/objects/B/contents/" + item);
    }
}
