package io.penstock.controlplane.streams;

import static io.penstock.controlplane.testing.Registry.schema;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.impl.Headers;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Registry;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.schema.Binding;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Viewing and searching Avro and Protobuf messages on a real node, whose scan leaves out messages by their bytes. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealDecodingTest extends ApiTest {
    private Tenant tenant;
    private RealClient client;
    private String messages;

    @BeforeEach
    void registerSchemas() throws Exception {
        signUp();
        Registry registry = new Registry(tenant);
        registry.register(
                "avro",
                schema(
                        "AVRO",
                        "{'type':'record','name':'Order','fields':[{'name':'state','type':"
                                + "{'type':'enum','name':'State','symbols':['NEW','PAID']}}]}"));
        registry.register(
                "proto",
                schema(
                        "PROTOBUF",
                        "syntax='proto3'; message Other {} message Order { State state = 1; }"
                                + " enum State { NEW = 0; PAID = 1; } message Paid { google.type.Date day = 1; } import 'google/type/date.proto';"));
        registry.register("json", schema("JSON", "{}"));
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void anUnboundStreamIsDecodedByFramingOrHeaderWithTheAccountsOwnSchemas() throws Exception {
        publish("00 00000001 02", null);
        publish("00 00000002 0202 0801", null);
        publish("02", new Headers().put(Binding.ID_HEADER, "1"));
        publish("00 00000003 7b7d", null);
        publish("00 00000001 08", null);
        publish("00 00000009 02", null);

        assertThat(get("/1").text("decoded.json")).isEqualTo("{\"state\":\"PAID\"}");
        assertThat(get("/2").text("decoded.message_type")).isEqualTo("Order");
        assertThat(get("/4").text("decoded.json")).isEqualTo("{}");
        assertThat(get("/5").text("decoded.error")).contains("$.state");
        assertThat(get("/6").body().has("decoded")).isFalse();
        Answer cut = get("?max_payload=8");
        assertThat(cut.text("data.0.decoded.json")).isEqualTo("{\"state\"");
        assertThat(cut.text("data.0.decoded.truncated")).isEqualTo("true");
        assertThat(search("text", "paid")).containsExactly("1", "2", "3");
        assertThat(search("expression", "json.state == 'PAID'")).containsExactly("1", "2", "3");

        client.close();
        signUp();
        new Registry(tenant).register("own", schema("AVRO", "'int'"));
        publish("00 00000001 02", null);
        publish("00 00000002 0202 0801", null);
        assertThat(get("").body().findValuesAsText("json")).containsExactly("1");
    }

    @Test
    void aPlainBindingDecodesMessagesThatCarryNoId() throws Exception {
        publish("0801", null);
        publish("", null);
        new Registry(tenant)
                .bind("ORDERS", Map.of("filter", "orders", "schema", "proto", "message_type", "Order", "mode", "off"));

        assertThat(search("text", "paid")).containsExactly("1");
        assertThat(search("expression", "json.state == 'NEW'")).containsExactly("2");
        assertThat(get("?last=1").text("data.0.decoded.schema")).isEqualTo("proto");
        assertThat(get("/tail?start_seq=1&duration=0s&text=paid").body().findValuesAsText("json"))
                .containsExactly("{\"state\":\"PAID\"}");
    }

    @Test
    void aTransformedMessageIsDecodedByTheBindingOfItsPublishedSubject() throws Exception {
        Map<String, String> swap = Map.of("src", "t.*.*", "dest", "t.{{wildcard(2)}}.{{wildcard(1)}}");
        tenant.api()
                .post(
                        tenant.accountPath() + "/streams",
                        Map.of("name", "T", "subjects", List.of("t.*.*"), "subject_transform", swap));
        new Registry(tenant).bind("T", Map.of("filter", "t.order.*", "schema", "avro"));
        messages = tenant.accountPath() + "/streams/T/messages";
        for (String subject : List.of("t.order.eu", "t.other.order")) {
            client.connection().jetStream().publish(subject, new byte[] {2});
        }

        assertThat(search("text", "paid")).containsExactly("1");
    }

    @Test
    void aDeadLetterIsDecodedByTheBindingOfItsOrigin() throws Exception {
        tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "JOBS", "subjects", List.of("jobs")));
        new Registry(tenant).bind("JOBS", Map.of("filter", "jobs", "schema", "avro"));
        for (String origin : List.of("GONE", "JOBS")) {
            publish("02", new Headers().put("Penstock-Dead-Stream", origin).put("Penstock-Dead-Subject", "jobs"));
        }
        assertThat(search("text", "paid")).containsExactly("2");
    }

    private void signUp() throws Exception {
        tenant = Tenant.signedUp(base, "decoding");
        client = RealClient.of(tenant);
        tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "ORDERS", "subjects", List.of("orders")));
        messages = tenant.accountPath() + "/streams/ORDERS/messages";
    }

    private void publish(String hex, Headers headers) throws Exception {
        client.connection()
                .jetStream()
                .publish("orders", headers, HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    private Answer get(String rest) {
        return tenant.api().get(messages + rest);
    }

    /** A search may answer in several pages. */
    private List<String> search(String parameter, String value) {
        String query = "?" + parameter + "=" + value;
        Answer page = get(query);
        List<String> found = new ArrayList<>(page.body().findValuesAsText("seq"));
        while (page.body().at("/page/next").isTextual()) {
            page = get(query + "&page[after]=" + page.text("page.next"));
            found.addAll(page.body().findValuesAsText("seq"));
        }
        return found;
    }
}
