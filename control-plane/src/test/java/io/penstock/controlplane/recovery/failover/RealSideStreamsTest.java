package io.penstock.controlplane.recovery.failover;

import static io.penstock.controlplane.testing.SampleOf.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.KeyValue;
import io.nats.client.ObjectStore;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.impl.Headers;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishes side streams on a real node. Each test writes what was copied, what was not, and what followed the promotion. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealSideStreamsTest {
    private static final int FIRST_UNCOPIED = 20;
    private static final int AFTER_GAP = 50;

    @TestHTTPResource("/")
    URI base;

    private Tenant tenant;
    private RealClient client;
    private String live;
    private String side;

    @BeforeEach
    void connect() throws Exception {
        tenant = Tenant.signedUp(base, "sides");
        client = RealClient.of(tenant);
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void aBucketGetsTheKeysThatItHasNotChangedSinceThePromotion() throws Exception {
        client.connection()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder()
                        .name("b")
                        .maxHistoryPerKey(5)
                        .build());
        KeyValue bucket = client.connection().keyValue("b");
        for (String key : new String[] {"updated", "deleted", "purged", "expired"}) {
            bucket.put(key, "copied");
        }
        beginOutage("KV_b");
        keep("$KV.b.new", "uncopied");
        keep("$KV.b.updated", "first");
        keep("$KV.b.updated", "second");
        keep("$KV.b.deleted", "", "KV-Operation", "DEL");
        keep("$KV.b.purged", "", "KV-Operation", "PURGE", "Nats-Rollup", "sub");
        keep("$KV.b.expired", "", "Nats-Marker-Reason", "MaxAge");
        keep("$KV.b.rewritten", "uncopied");
        keep("$KV.b.removed", "uncopied");
        promote("$KV.b.filler");
        bucket.put("rewritten", "live");
        bucket.delete("removed");

        assertThat(republish().path("state").asText()).isEqualTo("succeeded");
        assertThat(bucket.keys()).containsExactlyInAnyOrder("new", "updated", "rewritten", "filler");
        assertThat(bucket.history("updated"))
                .map(KeyValueEntry::getValueAsString)
                .containsExactly("copied", "first", "second");
        assertThat(bucket.history("purged")).hasSize(1);
        assertThat(bucket.get("rewritten").getValueAsString()).isEqualTo("live");
        assertThat(api("STREAM.INFO." + side, "").has("error")).isTrue();
    }

    @Test
    void aKeyWhoseDeletionLeftNoMarkerDoesNotComeBack() throws Exception {
        client.connection()
                .keyValueManagement()
                .create(KeyValueConfiguration.builder().name("b").build());
        KeyValue bucket = client.connection().keyValue("b");
        beginOutage("KV_b");
        keep("$KV.b.session", "uncopied");
        promote("$KV.b.filler");
        bucket.delete("session");
        ok("STREAM.PURGE.KV_b", "filter:'$KV.b.session'");

        assertThat(republish().path("error").asText()).contains("$KV.b.session may have been deleted");
        assertThat(bucket.keys()).containsExactly("filler");
        assertThat(last(side, "$KV.b.session")).isEqualTo("uncopied");
    }

    @Test
    void aValueThatWasWrittenAfterTheLiveOneStaysAside() throws Exception {
        ok("STREAM.CREATE.S", "name:'S',subjects:['s.>'],max_msgs_per_subject:1");
        beginOutage("S");
        promote("s.filler");
        publish("s.both", "live");
        keep("s.both", "cut off");
        keep("s.one", "cut off");

        assertThat(republish().path("error").asText()).contains("Both regions have changed s.both");
        assertThat(last("S", "s.both")).isEqualTo("live");
        assertThat(last("S", "s.one")).isEqualTo("cut off");
        assertThat(last(side, "s.both")).isEqualTo("cut off");
    }

    @Test
    void aBucketGetsTheObjectsThatItHasNotChangedSinceThePromotion() throws Exception {
        ObjectStore bucket = objectBucket();
        bucket.put("replaced", "old".getBytes(UTF_8));
        bucket.put("deleted", "old".getBytes(UTF_8));
        String renamed = bucket.put("source", "moved".getBytes(UTF_8)).getNuid();
        publish("$O.b.C.half", "copied ");
        beginOutage("OBJ_b");
        keep("$O.b.C.half", "and not");
        keepObject("half", "half", 2, "copied and not");
        keepObject("target", renamed, 1, "moved");
        for (String name : new String[] {"replaced", "source", "rewritten"}) {
            keep("$O.b.C." + name, "new");
            keepObject(name, name, 1, "new");
        }
        keep(
                metadataOf("deleted"),
                json("name:'deleted',bucket:'b',nuid:'x',deleted:true").toString());
        promote("$O.b.C.filler");
        bucket.put("rewritten", "live".getBytes(UTF_8));

        assertThat(republish().path("error").asText("")).isEmpty();
        assertThat(bucket.getList()).hasSize(5);
        Map<String, String> expected = Map.of(
                "half", "copied and not", "replaced", "new", "source", "new", "target", "moved", "rewritten", "live");
        for (Map.Entry<String, String> object : expected.entrySet()) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            bucket.get(object.getKey(), content);
            assertThat(content.toString(UTF_8)).isEqualTo(object.getValue());
        }
        assertThat(api("STREAM.INFO.OBJ_b", "subjects_filter:'$O.b.C.>'").at("/state/subjects"))
                .as("the chunks of five objects, and the filler")
                .hasSize(6);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anObjectThatLacksAChunkIsNotPublished(boolean refused) throws Exception {
        ObjectStore bucket = objectBucket();
        beginOutage("OBJ_b");
        if (refused) {
            keep("$O.b.C.x", "x".repeat(20_000));
        }
        keep("$O.b.C.x", "end");
        keepObject("x", "x", 2, "");
        promote("$O.b.C.filler");

        assertThat(republish().path("state").asText()).isEqualTo("failed");
        assertThat(bucket.getInfo("x")).isNull();
        assertThat(api("STREAM.INFO." + side, "").at("/state/messages").asInt()).isEqualTo(refused ? 3 : 1);
    }

    @Test
    void aRedrivenJobReachesOnlyItsConsumer() throws Exception {
        ok("STREAM.CREATE.S", "name:'S',subjects:['s.>']");
        ok("CONSUMER.CREATE.S.w", "stream_name:'S',config:{durable_name:'w',ack_policy:'explicit'}");
        beginOutage("S");
        Messaging.Outgoing job =
                SideForm.job(side, json("stream:'S',seq:7,consumer:'w',id:'w/1/1',subject:'s.a',data:'NDI='"));
        Headers headers = new Headers();
        job.headers().forEach(headers::put);
        client.connection().jetStream().publish("in." + job.subject(), headers, job.payload());

        assertThat(republish().path("error").asText("")).isEmpty();
        assertThat(client.connection()
                        .getConsumerContext("S", "w")
                        .next(RealClient.PATIENCE)
                        .getData())
                .asString(UTF_8)
                .isEqualTo("42");
        assertThat(api("STREAM.INFO.S", "").at("/state/messages").asInt()).isZero();
    }

    private ObjectStore objectBucket() throws Exception {
        client.connection()
                .objectStoreManagement()
                .create(ObjectStoreConfiguration.builder("b")
                        .maxBucketSize(16_000)
                        .build());
        return client.connection().objectStore("b");
    }

    private void beginOutage(String stream) {
        live = stream;
        side = "UNCOPIED_" + stream + "_20300101000000";
        ok(
                "STREAM.CREATE." + side,
                "name:'" + side + "',subjects:['in.>'],subject_transform:{src:'in.>',dest:'>'},"
                        + "metadata:{'penstock.uncopied_from':'old'},allow_rollup_hdrs:true,first_seq:"
                        + FIRST_UNCOPIED);
    }

    private void keep(String subject, String payload, String... headers) throws Exception {
        publish("in." + subject, payload, headers);
    }

    private void keepObject(String name, String nuid, int chunks, String content) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(content.getBytes(UTF_8));
        String fields = "name:'%s',bucket:'b',nuid:'%s',chunks:%d,size:%d,digest:'SHA-256=%s'"
                .formatted(
                        name,
                        nuid,
                        chunks,
                        content.length(),
                        Base64.getUrlEncoder().encodeToString(hash));
        keep(metadataOf(name), json(fields).toString(), "Nats-Rollup", "sub");
    }

    private static String metadataOf(String object) {
        return "$O.b.M." + Base64.getUrlEncoder().encodeToString(object.getBytes(UTF_8));
    }

    /** Takes the live stream behind the sequences of the side stream. */
    private void promote(String filler) throws Exception {
        for (int i = 0; i < AFTER_GAP; i++) {
            publish(filler, "x");
        }
    }

    private void publish(String subject, String payload, String... pairs) throws Exception {
        Headers headers = new Headers();
        for (int i = 0; i < pairs.length; i += 2) {
            headers.put(pairs[i], pairs[i + 1]);
        }
        client.connection().jetStream().publish(subject, headers, payload.getBytes(UTF_8));
    }

    private JsonNode republish() {
        JsonNode config = SideForm.withoutMirror(api("STREAM.INFO." + side, "").path("config"))
                .without("subject_transform");
        assertThat(client.ask("$JS.API.STREAM.UPDATE." + side, config.toString())
                        .get("error"))
                .isNull();
        String path = tenant.accountPath() + "/streams/" + live + "/actions/republish-uncopied";
        String operation = "/v1/operations/" + tenant.api().post(path, Map.of()).text("operation.id");
        return Await.until(RealClient.PATIENCE, () -> {
            JsonNode now = tenant.api().get(operation).body();
            return now.path("state").asText().equals("waiting") ? null : now;
        });
    }

    private String last(String stream, String subject) {
        JsonNode found = api("STREAM.MSG.GET." + stream, "last_by_subj:'" + subject + "'");
        return new String(Base64.getDecoder().decode(found.at("/message/data").asText()), UTF_8);
    }

    private JsonNode api(String request, String fields) {
        return client.ask("$JS.API." + request, json(fields).toString());
    }

    private void ok(String request, String fields) {
        assertThat(api(request, fields).get("error")).isNull();
    }
}
