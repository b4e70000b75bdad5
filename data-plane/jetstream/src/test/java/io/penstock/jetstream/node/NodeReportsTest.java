package io.penstock.jetstream.node;

import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingServer.next;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.jetstream.JetStream;
import io.penstock.jetstream.JetStreamStats;
import io.penstock.jetstream.TestingServer;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.storage.disk.TestingDisk;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What monitoring and the broker learn from the JetStream of a node alone. */
class NodeReportsTest {
    private final TestingServer server = new TestingServer(new TestingDisk());

    @BeforeEach
    void fill() throws InterruptedException {
        create("S", "'subjects':['s.*'],'max_msgs':3,'max_bytes':5000,'max_msg_size':10");
        create("M", "'storage':'memory','max_bytes':7000");
        consumer("durable", "'durable_name':'durable'");
        consumer("passing", "'inactive_threshold':3600000000000");
        server.client.publish("s.a", null, Headers.NONE, new byte[11]);
        for (int i = 0; i < 5; i++) {
            server.request("s.a", "hello");
        }
        server.request("M", "hello");
        next(server.send("$JS.API.CONSUMER.MSG.NEXT.S.durable", ""));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private void create(String name, String more) throws InterruptedException {
        server.request("$JS.API.STREAM.CREATE." + name, json("{'name':'" + name + "'," + more + "}"));
    }

    private void consumer(String name, String more) throws InterruptedException {
        server.request(
                "$JS.API.CONSUMER.CREATE.S." + name,
                json("{'stream_name':'S','config':{'ack_policy':'explicit'," + more + "}}"));
    }

    /** In a file a message takes 30 bytes beside its subject and payload, in memory 16. */
    @Test
    void sumsUpStreamsByStorageAndAccount() throws InterruptedException {
        server.accounts.accountEnabled(
                "A", server.client, new JetStreamLimits(8000, 9000, -1, -1, -1, -1, -1, false, Map.of()));
        server.request("$JS.API.STREAM.INFO.NONE", "");
        JetStreamStats.AccountStats account =
                new JetStreamStats.AccountStats("A", 22, 114, 8000, 9000, 5, 1, true, List.of());
        assertThat(server.jetStream.sums())
                .isEqualTo(new JetStreamStats(22, 114, 7000, 5000, 2, 2, 4, 136, 5, 1, 0, List.of(account)));
    }

    @Test
    void describesStreamsInOrderWithAllTheirConsumers() {
        List<JetStreamStats.StreamStats> streams =
                server.jetStream.stats().accounts().getFirst().streams();
        assertThat(streams).map(stream -> stream.info().config().name()).containsExactly("M", "S");
        assertThat(streams.getFirst().consumers()).isEmpty();
        assertThat(streams.getLast().consumers())
                .map(consumer -> consumer.name())
                .containsExactlyInAnyOrder("durable", "passing");
    }

    @Test
    void metersLossesAndDurableConsumers() {
        JetStreamStats.Activity activity = server.jetStream
                .streamStats()
                .accounts()
                .getFirst()
                .streams()
                .getLast()
                .activity();
        assertThat(activity.discarded()).isEqualTo(2);
        assertThat(activity.expiredUnread()).isZero();
        assertThat(activity.refusedWithoutReply()).isOne();
        assertThat(activity.consumers()).singleElement().satisfies(consumer -> {
            assertThat(consumer.undelivered()).isEqualTo(2);
            assertThat(consumer.ackPending()).isOne();
        });
    }

    @Test
    void answersProbesOfAccountsStreamsAndConsumers() {
        JetStream node = server.jetStream;
        assertThat(List.of(node.has("A", "", ""), node.has("A", "S", ""), node.has("A", "S", "durable")))
                .containsOnly(true);
        assertThat(List.of(
                        node.has("B", "", ""),
                        node.has("B", "S", ""),
                        node.has("A", "T", ""),
                        node.has("A", "M", "durable")))
                .containsOnly(false);
        assertThat(node.regionConflicts()).isEqualTo(-1);

        server.accounts.accountDisabled("A");
        assertThat(node.has("A", "", "")).isFalse();
        assertThat(node.storedAccounts()).containsExactly("A");
    }

    @Test
    void tellsTheBrokerWhichStreamTakesASubject() throws InterruptedException {
        create("COPY", "'subjects':['own'],'sources':[{'name':'M'}]");
        assertThat(server.accounts.streamFor("A", "s.b")).isEqualTo(new StreamSubjects("S", List.of("s.*")));
        assertThat(server.accounts.streamFor("A", "own")).isEqualTo(new StreamSubjects("COPY", List.of(">")));
        assertThat(server.accounts.streamFor("A", "other")).isNull();
        assertThat(server.accounts.streamFor("B", "s.b")).isNull();
    }
}
