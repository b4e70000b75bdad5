package io.penstock.jetstream.api;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.TestingMembers;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What client libraries send by themselves, in an account with a plan and a minimum of three replicas. In virtual time. */
class ClientDefaultsTest {
    private static final int CONSUMERS = 6;
    private static final int ACK_PENDING = 3;
    private static final JetStreamLimits PLAIN =
            new JetStreamLimits(-1, -1, -1, CONSUMERS, ACK_PENDING, -1, -1, false, Map.of());
    private static final String ORDERED = "'ack_policy':'none','num_replicas':1,'inactive_threshold':300000000000";
    private static final String GO_DEFAULT = "'durable_name':'go','ack_policy':'explicit','max_ack_pending':65536";

    private final TestingMembers cluster = new TestingMembers(3, 3, 3, "").withSoloStreams();

    @BeforeEach
    void form() {
        cluster.awaitGroups(3);
        cluster.limit(PLAIN.withPolicy(3, true).withPlan(true, Restriction.NONE));
    }

    private JsonNode stream(String name, String settings) {
        return cluster.create(name, 1, settings.replace('\'', '"'));
    }

    private int consumer(String stream, String name, String settings) {
        String body = "{'stream_name':'%s','config':{%s}}".formatted(stream, settings);
        return error(cluster.api("CONSUMER.CREATE." + stream + "." + name, body.replace('\'', '"')));
    }

    @Test
    void theAccountsMaxAckPendingBoundsDeliveriesAndRefusesNoConsumer() {
        stream("S", "");
        var _ = cluster.router.client("outside").subscribe("to", _ -> {});
        assertThat(consumer("S", "go", GO_DEFAULT + ",'deliver_subject':'to'")).isZero();
        for (int i = 0; i <= ACK_PENDING; i++) {
            cluster.publish("S.x", "x", "id" + i);
        }
        cluster.nodes.run(SECOND);

        JsonNode info = cluster.api("CONSUMER.INFO.S.go", "");
        assertThat(info.at("/config/max_ack_pending").asInt()).isEqualTo(65_536);
        assertThat(info.path("num_ack_pending").asInt()).isEqualTo(ACK_PENDING);
        assertThat(cluster.api("CONSUMER.STATUS.S.go", "").toString()).contains("the account's max_ack_pending is 3");
    }

    @Test
    void aRaisedStreamTakesConsumersWithOneReplica() {
        assertThat(error(stream("I", "'retention':'interest','max_consumers':5000")))
                .isZero();
        stream("W", "'retention':'workqueue'");

        assertThat(consumer("I", "ordered", ORDERED)).isZero();
        assertThat(consumer("W", "w", "'ack_policy':'explicit','num_replicas':1"))
                .isZero();
    }

    @Test
    void anAccountOutsideTheServiceIsRefusedAsByNatsServer() {
        cluster.limit(PLAIN);
        cluster.create("I", 3, "\"retention\":\"interest\"");

        assertThat(consumer("I", "go", GO_DEFAULT)).isEqualTo(10121);
        assertThat(consumer("I", "ordered", ORDERED)).isEqualTo(10134);
        assertThat(error(stream("S", "'max_consumers':5000"))).isEqualTo(10026);
    }

    @ParameterizedTest
    @CsvSource({"K,n1", "W,n1", "W,n2", "W,n3"})
    void abandonedReadersGiveWayToAWorkerOnAnyStreamAndNode(String stream, String node) {
        stream("K", "");
        stream("W", "'metadata':{'penstock.single_replica':'true'},'placement':{'tags':['node:" + node + "']}");
        var _ = cluster.router.client("outside").subscribe("watching", _ -> {});
        consumer("K", "watch", ORDERED + ",'deliver_subject':'watching'");
        consumer("K", "durable", ORDERED + ",'durable_name':'durable'");
        consumer("K", "acked", ORDERED.replace("none", "explicit"));
        consumer("K", "unordered", ORDERED.replace("'num_replicas':1,", ""));
        consumer("K", "keys", ORDERED + ",'deliver_subject':'nobody'");
        consumer("K", "pull", ORDERED);
        assertThat(consumer(stream, "a", "'durable_name':'a'")).isEqualTo(10026);

        cluster.nodes.run(SECOND);
        assertThat(consumer(stream, "a", "'durable_name':'a'")).isZero();
        assertThat(consumer(stream, "b", "'durable_name':'b'")).isEqualTo(10026);
        cluster.nodes.run(20 * SECOND);
        assertThat(consumer(stream, "b", "'durable_name':'b'")).isZero();
        assertThat(consumer(stream, "c", "'durable_name':'c'")).isEqualTo(10026);
        assertThat(cluster.api("CONSUMER.NAMES.K", "").toString())
                .contains("watch", "durable", "acked", "unordered")
                .doesNotContain("keys", "pull");
    }

    @Test
    void readersThatHoldMessagesOrFillOnlyTheirStreamsOwnLimitStay() {
        stream("OWN", "'max_consumers':1");
        consumer("OWN", "r", ORDERED);
        cluster.nodes.run(20 * SECOND);
        assertThat(consumer("OWN", "next", ORDERED)).isEqualTo(10026);
        cluster.api("STREAM.DELETE.OWN", "");

        stream("I", "'retention':'interest'");
        for (int i = 0; i < CONSUMERS; i++) {
            assertThat(consumer("I", "r" + i, ORDERED)).isZero();
        }
        cluster.nodes.run(20 * SECOND);
        assertThat(consumer("I", "next", ORDERED)).isEqualTo(10026);
    }

    @Test
    void aRefusedPlacementNamesTheCure() {
        String pinned = "\"placement\":{\"tags\":[\"node:n1\"]}";
        String region = stream("S", "").at("/cluster/name").asText();

        assertThat(List.of(stream("T", pinned), cluster.update("S", 1, "S.>", pinned)))
                .allSatisfy(answer -> assertThat(answer.toString())
                        .contains("10005", "tags not matched", "at least 3 replicas", "penstock.single_replica=true"));
        assertThat(stream("T", "'placement':{'cluster':'old'}")
                        .at("/error/description")
                        .asText())
                .endsWith("remove placement.cluster, or choose from " + region);
    }
}
