package io.penstock.broker.resend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.cluster.TestingMesh;
import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamLeaders.Target;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.Routers;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.transport.Lane;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class StreamSenderTest {
    private final List<RequestId> admitted = new ArrayList<>();
    private final List<String> answers = new ArrayList<>();
    private final Origin gateway = new Origin.Remote(stub(RemoteServer.class, Map.of("kind", ConnectionKind.GATEWAY)));
    private final Target stream = stub(
            Target.class,
            Map.of(
                    "key",
                    new StreamLeaders.Key("A", 1),
                    "leader",
                    new StreamLeaders.Leader("group", "n", 1),
                    "keepsRequests",
                    true,
                    "admit",
                    (StreamLeaders.Admitted) _ -> {}));

    @AutoClose
    private TestingBroker broker;

    private RoutingAccount account;
    private Router router;
    private StreamSender sender;

    /** Answers each method by its name, and notes the requests that reach the leader. */
    private <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            if (method.getName().equals("admit")) {
                admitted.add((RequestId) args[0]);
            }
            return results.get(method.getName());
        }));
    }

    /** By ordinary routing, the publish could reach the target of a move before the open requests are resent. */
    @Test
    void aGatewaysPublishIsNumberedWithoutSpareMemoryAndFailsWithoutAny() throws Exception {
        broker = TestingBroker.node(AuthConfig.OPEN, "n");
        account = (RoutingAccount) broker.broker().accounts().getOrCreate("A");
        account.subscribe("reply", null, message -> {
            answers.add(new String(((Envelope) message).payload(), UTF_8));
            return 1;
        });
        Routers routers = TestingMesh.routersOf(broker.broker());
        Lane lane = routers.lanes().enter();
        try {
            router = routers.of(lane);
            var loops = stub(StreamSender.OtherLoops.class, Map.of("oldestOfClosedConnections", RequestQueue.NONE));
            sender = new StreamSender("n", router, new RequestQueue.Sender(1), account, stream, loops);
            assertThat(publish()).isTrue();

            fill(account.memory().input()::tryChargeSpare);
            assertThat(publish()).as("taken without spare memory").isTrue();
            assertThat(admitted).map(RequestId::previous).containsExactly(0L, 1L);
            byte[] ack = "stored".getBytes(UTF_8);
            long attempt = admitted.getLast().attempt();
            sender.answered(
                    List.of(new AnswerBatch.Answer(AnswerBatch.Outcome.STORED, attempt, 2, AnswerBatch.NOTHING, ack)));
            assertThat(answers).containsExactly("stored");

            fill(account.memory().input()::tryCharge);
            assertThat(publish()).as("taken without memory").isTrue();
            assertThat(admitted).hasSize(2);
            assertThat(answers.getLast()).contains("10167");
        } finally {
            routers.lanes().leave(lane);
        }
    }

    private static void fill(LongPredicate charge) {
        for (long bytes = 1L << 40; bytes > 0; ) {
            bytes = charge.test(bytes) ? bytes : bytes / 2;
        }
    }

    private boolean publish() {
        Envelope message = router.begin();
        try {
            message.open(gateway, account, Authority.COMMAND);
            message.setSubject("orders");
            message.setReply("reply");
            message.content().set(AnswerBatch.NOTHING, new byte[1_000]);
            return sender.take(message, stream, 0);
        } finally {
            router.end(message);
        }
    }
}
