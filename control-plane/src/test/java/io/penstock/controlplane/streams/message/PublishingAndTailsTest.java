package io.penstock.controlplane.streams.message;

import static io.penstock.controlplane.clients.broker.TestingAnswers.error;
import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.TestingAnswers;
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
                "stream:'S',seq:'1',duplicate:false");
        assertThat(answers.requests("s.a"))
                .containsExactly(new TestingAnswers.Request("s.a", Map.of("Unit", "a,b"), "x"));
        for (String header : List.of("'a b':['x']", "a:[]", "a:['x\\r\\ny']", "'nats-trace-dest':['x']")) {
            assertThat(refused(post("/messages", "subject:'s.a',headers:{" + header + "}")))
                    .isEqualTo("headers");
        }
        answers.on("s.a", "stream:'S',seq:1,duplicate:true", "");
        assertThat(post("/messages", "subject:'s.a'").text("duplicate")).isEqualTo("true");
        assertThat(refused(post("/messages", "subject:'s.a'"))).isEqualTo("unavailable");

        configure("S", "no_ack:true");
        assertThat(ok(post("/messages", "subject:'s.a'")).body().get("seq").isNull())
                .isTrue();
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
