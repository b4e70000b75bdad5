package io.penstock.controlplane.streams.message;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.penstock.support.problem.ErrorCode;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class PublishingAndTailsTest extends TenantWithBroker {
    @BeforeEach
    void makeAStream() {
        ok(post("/streams", "name:'S',subjects:['s.>']"));
    }

    @Test
    void aMessageWaitsOnlyForAStreamThatAcknowledges() {
        assertHas(
                post("/messages", "subject:'s.a',payload:'x',headers:{Unit:['a','b']}")
                        .body(),
                "outcome:'stored',stream:'S',seq:'1',duplicate:false");
        assertThat(answers.requests("s.a"))
                .containsExactly(new TestingAnswers.Request("s.a", Map.of("Unit", "a,b"), "x"));
        for (String header : List.of("'a b':['x']", "a:[]", "a:['x\\r\\ny']", "'nats-trace-dest':['x']")) {
            assertThat(refused(post("/messages", "subject:'s.a',headers:{" + header + "}")))
                    .isEqualTo("headers");
        }
        answers.on("s.a", "stream:'S',seq:1,duplicate:true", "");
        assertHas(post("/messages", "subject:'s.a'").body(), "outcome:'duplicate',duplicate:true");
        assertThat(refused(post("/messages", "subject:'s.a'"))).isEqualTo("unavailable");

        configure("S", "no_ack:true");
        Answer silent = ok(post("/messages", "subject:'s.a',headers:{'Nats-Msg-Id':['1']}"));
        assertThat(silent.text("outcome")).isEqualTo("unconfirmed");
        assertThat(silent.body().get("seq").isNull()).isTrue();
        answers.on("STREAM.LIST", error(503, 10039, "JetStream not enabled for account"));
        ok(post("/messages", "subject:'core',payload:'y'"));
        answers.fail("STREAM.LIST", ErrorCode.UNAVAILABLE);
        assertThat(refused(post("/messages", "subject:'core',payload:'z'"))).isEqualTo("unavailable");
        assertThat(answers.requests("core"))
                .extracting(TestingAnswers.Request::payload)
                .containsExactly("y");

        answers.on("ask", "a:1");
        assertHas(post("/messages/actions/request", "subject:'ask'").body(), "reply:{payload:{data:'{\"a\":1}'}}");
    }

    @Test
    void aMessageThatNeedsAStreamIsRefusedWithoutOne() {
        for (String header : List.of(
                "Nats-Expected-Stream",
                "nats-expected-last-sequence",
                "Nats-Msg-Id",
                "Nats-Rollup",
                "Nats-TTL",
                "Nats-Incr",
                "Nats-Schedule",
                "Nats-Batch-Id",
                "Penstock-Producer")) {
            Answer answer = post("/messages", "subject:'typo.a',headers:{'" + header + "':['S']}");
            assertThat(answer.status()).isEqualTo(422);
            assertThat(answer.text("invalid_parameters.0.reason"))
                    .contains("no stream of the account takes typo.a", header);
        }
        String expecting = "subject:'typo.a',headers:{'Nats-Expected-Stream':['S']}";
        assertThat(refused(post("/messages?dry_run=true", expecting))).isEqualTo("subject");
        assertThat(answers.requests("typo.a")).isEmpty();

        assertHas(post("/messages", "subject:'typo.a',headers:{Unit:['a']}").body(), "outcome:'no_stream'");
        assertThat(answers.requests("typo.a")).hasSize(1);

        answers.on("STREAM.LIST", error(503, 10039, "JetStream not enabled for account"));
        assertThat(post("/messages", expecting).text("invalid_parameters.0.reason"))
                .startsWith("JetStream is off");
    }

    @Test
    void theBrokerDecidesWhetherAMappedMessageIsStored() {
        ok(patch("", "mappings:[{subject:'old.*',destinations:[{subject:'s.$1'}]}]"));
        assertHas(post("/messages", "subject:'old.a'").body(), "outcome:'unconfirmed'");

        String expecting = "subject:'old.a',headers:{'Nats-Expected-Stream':['S']}";
        answers.on("old.a", "stream:'S',seq:2", "");
        assertHas(post("/messages", expecting).body(), "outcome:'stored',stream:'S',seq:'2'");
        assertThat(refused(post("/messages", expecting))).isEqualTo("unavailable");
    }

    @Test
    void theTraceContextOfTheCallIsPassedOn() {
        String parent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
        Map<String, String> context = Map.of("traceparent", parent, "tracestate", "shop=1,bank=2");

        assertThat(sentHeaders("/messages", "", context)).isEqualTo(context);
        assertThat(sentHeaders("/messages/actions/request", "", context)).isEqualTo(context);
        assertThat(sentHeaders("/messages", "Traceparent:['own']", context)).isEqualTo(Map.of("Traceparent", "own"));
        assertThat(sentHeaders("/messages", "", Map.of("traceparent", parent, "tracestate", "a=" + "b".repeat(511))))
                .isEqualTo(Map.of("traceparent", parent));
        for (String invalid : List.of("x", parent + "-more", parent.replace("00f067aa0ba902b7", "0".repeat(16)))) {
            assertThat(sentHeaders("/messages", "", Map.of("traceparent", invalid, "tracestate", "shop=1")))
                    .isEmpty();
        }
    }

    private Map<String, String> sentHeaders(String path, String own, Map<String, String> http) {
        ok(tenant.api().call("POST", tenant.accountPath() + path, json("subject:'s.a',headers:{" + own + "}"), http));
        return answers.requests("s.a").getLast().headers();
    }

    @Test
    void whatTokensPublishStaysOffTheAuditLogsFirstPage() {
        ApiClient program = ApiClient.withToken(base, tenant.token("admin", "*"));
        ok(post("/messages", "subject:'s.person'"));
        ok(program.post(tenant.accountPath() + "/streams", json("name:'T',subjects:['t']")));
        for (String path : List.of("/messages", "/messages/actions/request", "/messages")) {
            ok(program.post(tenant.accountPath() + path, json("subject:'s.program'")));
        }

        List<String> changes = List.of("stream.created", "message.published", "token.created");
        List<String> publishes = List.of("message.published", "message.requested", "message.published");
        String since = "&filter[time][gte]=2020-01-01T00:00:00Z";
        assertThat(newestActions("")).isEqualTo(changes);
        assertThat(newestActions(since + "&publishes=exclude")).isEqualTo(changes);
        assertThat(newestActions("&publishes=include")).isEqualTo(publishes);
        assertThat(newestActions(since)).isEqualTo(publishes);
        assertThat(newestActions("&filter[action]=message.published")).hasSize(3);
        assertThat(refused(events("&publishes=some"))).isEqualTo("publishes");
    }

    private List<String> newestActions(String query) {
        return ok(events(query)).body().findValuesAsText("action");
    }

    private Answer events(String query) {
        return tenant.api().get("/v1/orgs/" + tenant.org() + "/audit-events?page[size]=3" + query);
    }

    @Test
    void aStreamsTailKeepsToItsStartFilterAndRate() {
        List.of("red", "blue", "red", "blue", "red").forEach(colour -> broker.publish(account, "s." + colour, colour));
        String tail = "/streams/S/messages/tail?duration=0s";

        assertHas(get(tail).body(), "data:[],position:'5',end:{code:'duration_over'}");
        assertThat(get(tail + "&start_seq=4").body().findValuesAsText("seq")).containsExactly("4", "5");
        assertThat(get(tail + "&start_seq=5&text=RED").body().findValuesAsText("seq"))
                .containsExactly("5");
        assertHas(get(tail + "&start_seq=5&text=blue").body(), "data:[],dropped:0");
        assertThat(get(tail + "&start_seq=0&subject=s.blue&rate=200").body().findValuesAsText("seq"))
                .containsExactly("2", "4");
        assertHas(get(tail + "&start_seq=1&rate=2").body(), "shown:2,dropped:3,removed:0,position:'5'");
        assertThat(refused(get(tail + "&rate=201"))).isEqualTo("rate");
        for (String duration : List.of("5m1ms", "-1s", "long")) {
            assertThat(refused(get(tail.replace("0s", duration)))).isEqualTo("duration");
        }

        answers.fail("STREAM.MSG.GET.S", ErrorCode.UNAVAILABLE);
        assertHas(get(tail.replace("0s", "5m") + "&start_seq=1").body(), "data:[],end:{code:'unavailable'}");
    }

    @Test
    void aSearchHasOneStartAndAnExportGoesOnWhereItStopped() {
        List.of("a", "b", "a").forEach(subject -> broker.publish(account, "s." + subject, "x"));
        String messages = "/streams/S/messages";

        assertThat(get(messages + "?last_per_subject=true&start_seq=1").body().findValuesAsText("seq"))
                .isSubsetOf("2", "3")
                .contains("2");
        ok(get(messages + "?start_time=2020-01-01T01:00:00 01:00"));
        assertThat(answers.bodies("STREAM.MSG.GET.S")).contains(json("start_time:'2020-01-01T00:00:00Z'"));
        assertThat(refused(get(messages + "?start_time=yesterday"))).isEqualTo("start_time");
        assertThat(refused(get(messages + "?start_time=2020-01-01T00:00:00Z&start_seq=1")))
                .isEqualTo("start_time");
        assertThat(refused(get(messages + "?last=1&start_seq=1"))).isEqualTo("last");
        assertThat(delete(messages + "/4?dry_run=true").status()).isEqualTo(404);

        Answer first = get(messages + "/export?limit=2");
        broker.publish(account, "s.later", "x");
        Answer rest = get(messages + "/export?limit=2&page[after]=" + first.header("Export-Next"));
        assertThat(List.of(first.header("Export-Messages"), rest.header("Export-Messages")))
                .containsExactly("2", "1");
        assertThat(rest.header("Export-Next")).isNull();
    }
}
