package io.penstock.jetstream.api;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The control plane's dry runs in a cluster. */
class DryRunTest {
    private static final String CONSUMER = "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\"%s}}";

    private final TestingMembers cluster = new TestingMembers(3, 3, 3, "").withSoloStreams();

    private JsonNode check(String request, String body) {
        List<Message> answers = new ArrayList<>();
        InternalClient asking = cluster.router.client("outside");
        var subscription = asking.subscribe(TestingMessage.MANAGEMENT_INBOX, m -> answers.add(Message.of(m)));
        asking.publish(
                "$JS.API.STREAM.CHECK_" + request,
                TestingMessage.MANAGEMENT_INBOX,
                TestingSimNode.headers(),
                body.getBytes(StandardCharsets.UTF_8));
        cluster.nodes.run(2 * SECOND);
        subscription.close();
        assertThat(answers).hasSize(1);
        return TestingSimNode.json(answers.getFirst());
    }

    private static String stream(String name, int replicas, String more) {
        return "{\"name\":\"" + name + "\",\"num_replicas\":" + replicas + more + "}";
    }

    @Test
    void answersAsTheRealRequestAndChangesNothing() {
        cluster.awaitGroups(3);
        cluster.create("S", 3, "");

        assertThat(check("CREATE.N", stream("N", 3, ""))
                        .at("/config/subjects/0")
                        .asText())
                .isEqualTo("N");
        assertThat(error(check("CREATE.N", stream("N", 5, "")))).isEqualTo(10005);
        assertThat(error(check("CREATE.N", stream("N", 3, ",\"subjects\":[\"S.a\"]"))))
                .isEqualTo(10065);
        assertThat(check("UPDATE.S", stream("S", 1, ",\"max_msgs\":5"))
                        .at("/config/max_msgs")
                        .asInt())
                .isEqualTo(5);
        assertThat(error(check("UPDATE.S", stream("S", 5, "")))).isEqualTo(10005);
        assertThat(check("CONSUMER.S.c", CONSUMER.formatted(""))
                        .at("/config/durable_name")
                        .asText())
                .isEqualTo("c");
        assertThat(error(check("CONSUMER.S.c", CONSUMER.formatted(",\"num_replicas\":5"))))
                .isNotZero();

        assertThat(error(cluster.api("STREAM.INFO.N", ""))).isEqualTo(10059);
        JsonNode info = cluster.info("S");
        assertThat(info.at("/config/max_msgs").asInt()).isEqualTo(-1);
        assertThat(info.at("/config/num_replicas").asInt()).isEqualTo(3);
        assertThat(info.at("/state/consumer_count").asInt()).isZero();
        assertThat(error(cluster.create("N", 3, ""))).isZero();
    }

    @Test
    void aTenantsClientGetsNoDryRunAndMakesNothingWithIt() {
        cluster.awaitGroups(3);
        assertThat(error(cluster.api("STREAM.CHECK_CREATE.N", stream("N", 3, ""))))
                .isEqualTo(10059);
        assertThat(error(cluster.api("STREAM.INFO.N", ""))).isEqualTo(10059);
    }
}
