package io.penstock.controlplane.streams.schema;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Registry;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stream S has a binding to the JSON schema `orders`, which requires an id. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class BindingsTest extends TenantWithBroker {
    private static final String BINDINGS = "/streams/S/schema-bindings";
    private static final String BOUND = "bindings:[{filter:'*.created',schema:'orders'}]";
    private Registry registry;

    @BeforeEach
    void bind() {
        registry = new Registry(tenant);
        ok(post("/streams", "name:'S',subjects:['s.>']"));
        ok(registry.register("orders", Registry.schema("JSON", "{'type':'object','required':['id']}")));
        ok(put(BINDINGS, BOUND));
        until("S", "synced");
    }

    @Test
    void aTrialAndTheBrokersStatusShowViolations() {
        List.of("{\"id\":1}", "{}", "gone", "[]").forEach(payload -> broker.publish(account, "s.created", payload));
        broker.publish(account, "s.other", "x");
        store("s.created", "", Map.of("KV-Operation", "DEL"));
        bean(JetStream.class).call(account, "STREAM.MSG.DELETE.S", json("seq:3"));

        JsonNode tried = put(BINDINGS + "?dry_run=true", BOUND).body();
        assertHas(tried, "examined:5,checked:3,warnings:[]");
        assertThat(tried.findValuesAsText("seq")).containsExactly("4", "2");
        assertHas(tried.at("/violations/1"), "subject:'s.created',schema:'orders',version:1,rejected:true");
        IntStream.range(0, 97).forEach(_ -> broker.publish(account, "s.other", "x"));
        configure("S", "subject_transform:{src:'>',dest:'>'}");
        tried = put(BINDINGS + "?dry_run=true", BOUND.replace("}", ",mode:'warn'}"))
                .body();
        assertHas(tried, "examined:100,checked:1");
        assertHas(tried.at("/violations/0"), "seq:'4',rejected:false");
        configure("S", "subjects:['s.>','t.>'],subject_transform:{src:'t.>',dest:'s.>'}");
        assertHas(
                put(BINDINGS + "?dry_run=true", BOUND.replace("*.created", "t.created"))
                        .body(),
                "checked:1,warnings:[]");

        String violation = "subject:'a',schema:'b',version:4,path:'c',rule:'d',rejected:true";
        answers.on(
                "STREAM.STATUS.S",
                "schemas:{state:'failed',error:{description:'broken'},checked:3,rejected:2,warned:1,violations:[{time:'2030-01-01T00:00:00Z',"
                        + violation + "}]}");
        JsonNode shown = get(BINDINGS).body();
        assertHas(shown, "state:'failed',reason:'broken',checks:{checked:'3',rejected:'2',warned:'1'}");
        assertHas(shown.at("/checks/violations/0"), violation);

        assertThat(refused(put(BINDINGS, BOUND.replace("}", ",framing:'x'}")))).isEqualTo("bindings[0].framing");
        assertThat(refused(put(BINDINGS, BOUND.replace("}", ",version:'0'}")))).isEqualTo("bindings[0].version");
        for (String setting : List.of("allow_msg_counter", "allow_msg_schedules")) {
            configure("S", setting + ":true");
            assertThat(refused(put(BINDINGS, BOUND))).isEqualTo("bindings");
            configure("S", setting + ":false");
        }
    }

    @Test
    void aMirrorFollowsItsOriginUntilItIsPromotedAndANewStreamGetsTheBindingsOfItsName() {
        ok(post("/streams", "name:'M',mirror:{name:'S'}"));
        assertThat(until("M", "synced").text("origin")).isEqualTo("S");
        assertThat(registry.bind("M").text("detail")).contains("change those of S");
        ok(put(BINDINGS, BOUND.replace("}", ",mode:'warn'}")));
        until("M", "synced");
        assertThat(held("M").path("bundle").toString())
                .contains("warn")
                .isEqualTo(held("S").path("bundle").toString());

        ok(patch("/streams/M", "mirror:null,subjects:['m.>']"));
        assertThat(until("M", "synced").body().get("origin").isNull()).isTrue();
        assertThat(audited("stream.promoted")).hasSize(1);

        bean(JetStream.class).delete(account, "STREAM.DELETE.S");
        ok(post("/streams", "name:'S',subjects:['s.>']"));
        until("S", "synced");
        assertThat(held("S").path("bundle").toString()).contains("*.created");
        ok(put(BINDINGS, "bindings:[]"));
        until("S", "synced");
        assertThat(held("S").has("bundle")).isFalse();
        assertThat(held("M").has("bundle")).isTrue();
    }

    @Test
    void aBundleThatIsNewerThanTheRegistryStaysUntilTheBindingsAreSaved() throws SQLException {
        ok(registry.register("orders", Registry.schema("JSON", "{'type':'object'}")));
        JsonNode newer = held("S");
        force("delete from schema_text where id = 2 and");
        force("update schema_registry set next_id = 2 where");
        force("update schema_binding set generation = 1 where");

        assertThat(until("S", "conflict").text("reason")).contains("newer than the registry");
        assertThat(registry.register("other", Registry.avro()).text("id")).isEqualTo("100003");
        force("delete from schema_binding where");
        broker.status(account, "S", json("schemas:{state:'ready'}").toString());
        assertThat(until("S", "conflict").text("bindings.0.schema")).isEqualTo("orders");
        assertThat(held("S")).isEqualTo(newer);

        AtomicInteger attempts = new AtomicInteger();
        answers.on(
                "STREAM.SCHEMAS.SET.S",
                _ -> attempts.getAndIncrement() == 0 ? error(409, 19006, "wrong generation") : null);
        ok(put(BINDINGS, BOUND));
        until("S", "synced");
        assertThat(held("S").get("expected_generation")).isEqualTo(newer.get("generation"));
        assertThat(held("S").path("generation").asLong())
                .isGreaterThan(newer.path("generation").asLong());

        answers.on("STREAM.SCHEMAS.SET.S", error(400, 10003, "not this one"));
        ok(put(BINDINGS, BOUND.replace("}", ",mode:'warn'}")));
        assertThat(until("S", "failed").text("reason")).contains("not this one");
    }

    @Test
    void aMessageIsDecodedByItsFramingHeaderBindingOrDeadLetterOrigin() {
        String avro =
                "{'type':'record','name':'O','fields':[{'name':'state','type':{'type':'enum','name':'E','symbols':['NEW','PAID']}}]}";
        assertThat(registry.register("avro", Registry.schema("AVRO", avro)).text("id"))
                .isEqualTo("2");
        ok(put(BINDINGS, "bindings:[{filter:'s.bound',schema:'avro'},{filter:'s.json',schema:'orders'}]"));
        store("s.a", "\0\0\0\0\2\2", Map.of());
        store("s.a", "\2", Map.of("Penstock-Schema-Id", "2"));
        store("s.bound", "\2", Map.of());
        store("s.a", "\2", Map.of("Penstock-Dead-Stream", "S", "Penstock-Dead-Subject", "s.bound"));
        store("s.a", "\2", Map.of("Penstock-Dead-Stream", "GONE", "Penstock-Dead-Subject", "s.bound"));
        store("s.a", "\0\0\0\0\7\2", Map.of());
        store("s.json", "{}", Map.of());
        store("s.bound", "\10", Map.of());

        JsonNode messages = get("/streams/S/messages").body().path("data");
        IntStream.range(0, 4)
                .forEach(
                        at -> assertHas(
                                messages.get(at).get("decoded"),
                                "schema_id:2,schema:'avro',version:1,schema_type:'AVRO',json:'{\"state\":\"PAID\"}',truncated:false"));
        IntStream.range(4, 7)
                .forEach(at -> assertThat(messages.get(at).has("decoded")).isFalse());
        assertThat(messages.at("/7/decoded/error").asText()).contains("$.state");
        assertHas(
                get("/streams/S/messages?max_payload=8").body().at("/data/0/decoded"),
                "json:'{\"state\"',truncated:true");

        Tenant other = Tenant.signedUp(base, "other");
        ok(other.api().post(other.accountPath() + "/streams", json("name:'S',subjects:['s']")));
        ok(new Registry(other).register("own", Registry.avro()));
        broker.publish(other.account(), "s", "\0\0\0\0\2\2");
        assertThat(ok(other.api().get(other.accountPath() + "/streams/S/messages/1"))
                        .body()
                        .has("decoded"))
                .isFalse();
    }

    private Answer until(String stream, String state) {
        return RealClient.until(tenant.api(), registry.bindings(stream), "state", state);
    }

    /** What the broker was last given for a stream. */
    private JsonNode held(String stream) {
        return bean(JetStream.class).call(account, "STREAM.SCHEMAS.GET." + stream, null);
    }
}
