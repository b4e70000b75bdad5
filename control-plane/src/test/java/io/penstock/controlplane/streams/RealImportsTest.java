package io.penstock.controlplane.streams;

import static io.penstock.controlplane.testing.SampleOf.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.impl.Headers;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the API and the broker hand out about a stream comes back in, on a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealImportsTest extends ApiTest {
    private static final String SETTINGS = "name:'S',subjects:['s.>'],max_age:'36h',duplicate_window:'500ms',"
            + "first_seq:'40',allow_msg_ttl:true,compression:'s2',metadata:{team:'shop'},deletion_protection:true,"
            + "consumer_limits:{inactive_threshold:'5m'},sources:[{name:'O',opt_start_seq:'7'}]";

    private Tenant tenant;
    private ApiClient api;
    private String streams;

    @BeforeEach
    void signUp() {
        tenant = Tenant.signedUp(base, "imports");
        api = tenant.api();
        streams = tenant.accountPath() + "/streams";
    }

    private Answer create(Object body) {
        Answer made = api.post(streams, body);
        assertThat(made.status()).as("%s", made.body()).isEqualTo(201);
        return made;
    }

    private Answer importInto(String stream, String query, String lines) {
        return api.post(streams + "/" + stream + "/messages/actions/import" + query, lines);
    }

    private String export(String stream) {
        return api.get(streams + "/" + stream + "/messages/export").raw().body();
    }

    private List<String> stored(String stream, String field) {
        return api.get(streams + "/" + stream + "/messages").body().get("data").findValuesAsText(field);
    }

    private static String line(String subject, String data, String headers) {
        return json("subject:'%s',headers:{%s},payload:{encoding:'utf8',data:'%s'}".formatted(subject, headers, data))
                + "\n";
    }

    @Test
    void anExportComesBackInAnotherAccountWithItsBytesAndHeaders() throws Exception {
        create(json("name:'S',subjects:['s.>']"));
        byte[] large = new byte[900_000];
        new Random(1).nextBytes(large);
        try (RealClient client = RealClient.of(tenant)) {
            var publisher = client.connection().jetStream();
            publisher.publish("s.a", new Headers().add("Unit", "a", "b"), "{\"n\": 1.50}\r\nß".getBytes(UTF_8));
            publisher.publish("s.b", large);
            publisher.publish("s.c", new byte[0]);
        }
        String exported = export("S");

        signUp();
        create(json("name:'S',subjects:['s.>']"));
        assertThat(importInto("S", "?dry_run=true", exported).text("affected.messages"))
                .isEqualTo("3");
        String path = streams + "/S/messages/actions/import";
        assertThat(api.post(path, exported, "Idempotency-Key", "k").body())
                .isEqualTo(json("imported:3,duplicates:0,dropped_headers:[]"));
        assertThat(api.post(path, exported, "Idempotency-Key", "k").header("Idempotent-Replayed"))
                .isEqualTo("true");

        String times = "\"time\":\"[^\"]+\"";
        assertThat(export("S").replaceAll(times, "")).isEqualTo(exported.replaceAll(times, ""));
        assertThat(api.get("/v1/orgs/" + tenant.org() + "/audit-events?filter[action]=messages.imported")
                        .text("data.0.details.messages"))
                .isEqualTo("3");
    }

    @Test
    void headersThatWereInstructionsNeitherPurgeNorRefuse() {
        create(json("name:'S',subjects:['copy.>'],allow_rollup_hdrs:true"));
        String lines = line("a", "1", "'Nats-Msg-Id':['x']")
                + line("a", "2", "'Nats-Rollup':['all'],'Nats-Expected-Stream':['OLD'],'Nats-TTL':['1h']")
                + line("a", "3", "'Nats-Msg-Id':['x']");

        assertThat(importInto("S", "?subject_prefix=copy", lines).body())
                .isEqualTo(json(
                        "imported:2,duplicates:1,dropped_headers:['Nats-Expected-Stream','Nats-Rollup','Nats-TTL']"));
        assertThat(stored("S", "data")).containsExactly("1", "2");
        assertThat(stored("S", "subject")).containsOnly("copy.a");
    }

    @Test
    void aWrongLineStoresNothingAndARefusalSaysWhereToGoOn() {
        create(json("name:'S',subjects:['s.>'],max_msgs:2,discard:'new'"));
        create(json("name:'OTHER',subjects:['other.>']"));
        String lines = line("s.a", "1", "") + line("s.a", "2", "") + line("s.a", "3", "");
        for (String subject : List.of("other.a", "$JS.API.STREAM.DELETE.OTHER", "s.*")) {
            assertThat(importInto("S", "", lines + line(subject, "4", "")).text("params.line"))
                    .isEqualTo("4");
        }
        assertThat(stored("S", "data")).isEmpty();

        Answer full = importInto("S", "", lines);
        assertThat(full.text("detail")).contains("line 3", "skip=2");
        assertThat(full.body().path("retryable").asBoolean()).isFalse();
        api.patch(streams + "/S", Map.of("max_msgs", -1), "If-Match", "*");
        assertThat(importInto("S", "?skip=" + full.text("params.skip"), lines).text("imported"))
                .isEqualTo("1");
        assertThat(stored("S", "data")).containsExactly("1", "2", "3");
    }

    private List<String> exportedData(String stream) {
        return export(stream)
                .lines()
                .map(line -> line.replaceAll(".*\"data\":\"([^\"]*)\".*", "$1"))
                .toList();
    }

    /** Line 300 is too large for the room that is left, and the short ones behind it are not. */
    @Test
    void manyMessagesKeepTheirOrderAndNothingIsStoredBehindARefusedOne() {
        create(json("name:'S',subjects:['s.>'],max_bytes:40000,max_msg_size:30000,discard:'new'"));
        List<String> data = IntStream.rangeClosed(1, 600)
                .mapToObj(n -> n == 300 ? "x".repeat(29_500) : n == 400 ? "y".repeat(30_000) : "n" + n)
                .toList();
        String twice = line("s.a", "first", "'Nats-Msg-Id':['x']").repeat(2);
        String lines = twice + data.stream().map(one -> line("s.a", one, "")).collect(Collectors.joining());

        Answer full = importInto("S", "", lines);
        assertThat(List.of(full.text("params.skip"), full.text("params.duplicates")))
                .containsExactly("301", "1");
        assertThat(full.text("detail")).doesNotContain("may be stored");
        assertThat(exportedData("S")).hasSize(300).endsWith("n299");

        api.patch(streams + "/S", Map.of("max_bytes", -1), "If-Match", "*");
        assertThat(importInto("S", "?skip=301", lines).text("imported")).isEqualTo("301");
        assertThat(exportedData("S").stream().skip(1)).containsExactlyElementsOf(data);
        assertThat(export("S")).doesNotContain("Penstock-Producer");
    }

    @Test
    void eightStalledUploadsDoNotKeepAnotherOrganisationOut() throws Exception {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int n = 0; n < 8; n++) {
                signUp();
                create(json("name:'S'"));
                String head = "POST %s/S/messages/actions/import HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\n"
                        .formatted(streams, base.getAuthority(), tenant.token("admin", "*"));
                stalled.add(new Socket(base.getHost(), base.getPort()));
                String rest = "Content-Length: 99\r\n\r\n{";
                stalled.getLast().getOutputStream().write((head + rest).getBytes(UTF_8));
            }
            signUp();
            create(json("name:'S'"));
            stalled.getFirst().setSoTimeout(30_000);

            assertThat(importInto("S", "", line("S", "1", "")).text("imported")).isEqualTo("1");
            assertThat(stalled.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void aStreamIsCreatedFromItsOwnAnswerAndFromTheBrokersJson() throws Exception {
        create(json(SETTINGS));
        JsonNode answer = api.get(streams + "/S?include_status=true").body();
        JsonNode info;
        try (RealClient client = RealClient.of(tenant)) {
            info = client.ask("$JS.API.STREAM.INFO.S", "");
        }

        for (JsonNode document : List.of(answer, info, info.get("config"))) {
            signUp();
            assertThat(settings(create(document).body())).as("%s", document).isEqualTo(settings(answer));
        }
    }

    @Test
    void aStreamIsCreatedFromAFileOfTheNatsCli() {
        // From `nats stream add --output`, version 0.5.0.
        Answer made = create("""
                {"name": "EVENTS", "subjects": ["events.\\u003e"], "retention": "limits", "max_consumers": -1,
                 "max_msgs_per_subject": -1, "max_msgs": -1, "max_bytes": -1, "max_age": 129600000000000,
                 "max_msg_size": -1, "storage": "file", "discard": "old", "num_replicas": 1,
                 "duplicate_window": 120000000000, "sealed": false, "deny_delete": false, "deny_purge": false,
                 "allow_rollup_hdrs": false, "allow_direct": true, "mirror_direct": false, "consumer_limits": {}}""");
        assertThat(List.of(made.text("subjects.0"), made.text("max_age"), made.text("duplicate_window")))
                .containsExactly("events.>", "36h", "2m");
    }

    private static JsonNode settings(JsonNode stream) {
        return stream.<ObjectNode>deepCopy()
                .remove(List.of("account_id", "created_at", "etag", "status", "state", "cluster"));
    }

    @Test
    void aNumberIsNeverMisreadAsNanosecondsAndNoSettingIsIgnored() {
        assertThat(create(json("name:'FILE',max_age:3600000000000")).text("max_age"))
                .isEqualTo("1h");
        Map<String, String> refused = Map.of(
                "name:'A',max_age:3600", "max_age",
                "name:'A',max_age:604800000", "max_age",
                "name:'A',config:{name:'B'}", "name",
                "name:'A',region:'eu'", "region",
                "name:'A',etag:'1',max_gae:'1h'", "max_gae");
        refused.forEach(
                (body, field) -> assertThat(api.post(streams, json(body)).text("invalid_parameters.0.field"))
                        .isEqualTo(field));
    }

    @Test
    void settingsAndQueriesTakeTimestampsAndASpaceForTheT() {
        create(json("name:'S'"));
        for (String time : List.of("1796029200", "1796029200000", "'2026-11-30 10:00:00+01:00'")) {
            String consumer = "name:'C',deliver_policy:'by_start_time',opt_start_time:" + time;
            assertThat(api.post(streams + "/S/consumers?dry_run=true", json(consumer))
                            .body()
                            .findValuesAsText("opt_start_time"))
                    .containsOnly("2026-11-30T09:00:00Z");
        }
        String events = "/v1/orgs/" + tenant.org() + "/audit-events?filter[action]=stream.created&filter[time][gte]=";
        assertThat(api.get(events + "1000000000000").body().path("data")).hasSize(1);
        assertThat(api.get(events + "2200-01-01 00:00:00Z").body().get("data")).isEmpty();
    }
}
