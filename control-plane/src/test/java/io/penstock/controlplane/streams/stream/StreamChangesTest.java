package io.penstock.controlplane.streams.stream;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.controlplane.testing.TestingAccountService;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class StreamChangesTest extends TenantWithBroker {
    @BeforeEach
    void fillAStream() {
        ok(post("/streams", "name:'S',subjects:['s']"));
        broker.publish(account, "s", "x");
    }

    @Test
    void aDeletionThatTheBrokerRefusesIsForgottenAndAPurgeWaitsForItsTime() throws SQLException {
        answers.on("STREAM.UPDATE.S", error(400, 10052, "refused"));
        assertThat(refused(delete("/streams/S"))).isEqualTo("broker_rejected");
        ok(get("/streams/S"));
        assertThat(refused(post("/streams/S/actions/restore", ""))).isEqualTo("state_conflict");
        answers.forget("STREAM.UPDATE.S");

        ok(delete("/streams/S"));
        ok(post("/streams/S/actions/restore?dry_run=true", ""));
        ok(post("/streams?dry_run=true&replace_deleted=true", "name:'S'"));
        bean(Trash.class).run(task(Trash.KIND));
        assertThat(refused(get("/streams/S"))).isEqualTo("deleted_recoverable");
        assertThat(info("S").messages()).isOne();

        ok(post("/streams", "name:'T',subjects:['s']"));
        assertThat(post("/streams/S/actions/restore?dry_run=true", "").text("params.streams.0"))
                .isEqualTo("T");
        answers.on("STREAM.UPDATE.S", error(400, 10065, "subjects overlap with an existing stream"));
        assertThat(post("/streams/S/actions/restore", "").text("detail")).contains("s belongs to T now");
        answers.forget("STREAM.UPDATE.S");
        force("delete from due_task where kind = 'stream.purge' and");
    }

    @Test
    void takesTheDurationsOfAConfigurationFromTheBrokersList() {
        String listed = "name:'L',max_age:1500000000";
        assertThat(refused(post("/streams", listed))).isEqualTo("max_age");
        assertThat(ok(post("/streams", listed + ",metadata:{'_nats.req.level':'0'}"))
                        .text("max_age"))
                .isEqualTo("1.5s");
    }

    @Test
    void aDeletionThatFailsHalfwayCanBeRestored() {
        ok(post("/streams/S/consumers", "name:'C'"));
        answers.on("CONSUMER.PAUSE.S.C", error(500, 10051, "failed"));
        refused(delete("/streams/S"));
        answers.forget("CONSUMER.PAUSE.S.C");

        assertThat(ok(post("/streams/S/actions/restore", "")).text("subjects.0"))
                .isEqualTo("s");
    }

    @Test
    void thePurgeKeepsAStreamThatAnApplicationHasReopened() throws SQLException {
        ok(delete("/streams/S"));
        configure("S", "subjects:['s'],metadata:{}");
        force("update stream_record set purge_at = now() - interval '1 second' where");
        bean(Trash.class).run(task(Trash.KIND));

        assertThat(ok(get("/streams/S")).text("state.messages")).isEqualTo("1");
        force("delete from due_task where kind = 'stream.purge' and");
    }

    @Test
    void onlyADeletionHidesAStreamFromClients() {
        assertThat(refused(patch("/streams/S", "metadata:{'penstock.deleted':'true'}")))
                .isEqualTo("metadata");
        configure("S", "metadata:{'penstock.deleted':'true'}");
        ok(patch("/streams/S", "description:'d'"));
        assertThat(info("S").metadata().has("penstock.deleted")).isFalse();
    }

    @Test
    void aNameThatTwoRegionsHaveCanOnlyBeDeletedForGoodInANamedRegion() {
        broker.report(account, "S", "cluster:{name:'default'},conflicts:[{kind:'name',region:'west',stream:'S'}]");

        assertThat(patch("/streams/S", "description:'d'").text("detail"))
                .startsWith("Regions default and west each have");
        assertThat(refused(delete("/streams/S?permanent=true"))).isEqualTo("state_conflict");
        assertThat(refused(delete("/streams/S?permanent=true&region=west"))).isEqualTo("region");
        assertThat(delete("/streams/S?region=default").text("detail")).contains("permanent=true");
        ok(get("/streams/S/messages"));
        ok(delete("/streams/S?permanent=true&region=default"));
        assertThat(answers.subjects()).contains("$JS.region-default.API.STREAM.DELETE.S");

        answers.on("STREAM.LIST", "total:0,missing_regions:['default']");
        assertThat(refused(get("/streams"))).isEqualTo("unavailable");
        ok(get("/streams?allow_stale=true"));
    }

    @Test
    void aClientsChangeIsAuditedWithItsOutcomeAndItsWayOfSigningIn() {
        TestingAccountService service = bean(TestingAccountService.class);
        service.changed(new AccountService.ClientChange(
                account,
                account + 1,
                Instant.now(),
                "stream.purge",
                "KV_b",
                "",
                "UKEY",
                "app",
                "",
                "",
                10110,
                "denied",
                0,
                "callout"));
        service.changed(new AccountService.ClientChange(
                account,
                account + 2,
                Instant.now(),
                "stream.message_delete",
                "S",
                "",
                "UKEY",
                "",
                "",
                "",
                0,
                "",
                0,
                "signing_key"));
        bean(ClientChanges.class).round();

        JsonNode purge = audited("stream.purged").getFirst();
        assertHas(
                purge,
                "result:'failure',resource:'" + tenant.accountPath()
                        + "/streams/KV_b',details:{err_code:10110,description:'denied'}");
        assertThat(purge.toString()).contains("app (auth callout)");
        assertThat(audited("message.deleted").getFirst().toString()).contains("success", "UKEY (own signing key)");
    }

    @Test
    void aConsumerKeepsItsFixedFieldsAndABucketItsName() {
        assertThat(refused(post("/streams/S/consumers", "name:'a.b'"))).isEqualTo("name");
        assertThat(refused(post("/streams/S/consumers", "name:'C',durable_name:'C'")))
                .isEqualTo("durable_name");
        ok(post("/streams/S/consumers", "name:'C'"));
        assertThat(patch("/streams/S/consumers/C", "ack_policy:'none'").code()).isEqualTo("immutable_field");
        ok(post("/streams/S/consumers/C/actions/reset", "seq:'7'"));
        ok(post("/streams/S/consumers/C/actions/reset", ""));
        assertThat(answers.bodies("CONSUMER.RESET.S.C")).containsExactly(json("seq:7"), json(""));

        ok(post("/kv", "name:'B'"));
        ok(put("/kv/B/entries/k", "value:'v'"));
        assertThat(patch("/kv/B", "name:'C'").code()).isEqualTo("immutable_field");
        ok(delete("/kv/B"));
        assertThat(ok(post("/kv/B/actions/restore", "")).text("name")).isEqualTo("B");
        assertThat(get("/kv/B/entries/k").text("value")).isEqualTo("v");
    }
}
