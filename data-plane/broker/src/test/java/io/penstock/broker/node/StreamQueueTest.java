package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.UserLimits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The queue group in which the source and the target of a move both listen for publishes. */
class StreamQueueTest {
    private static final int MESSAGES = 50;

    private final List<TestingBroker> nodes = new ArrayList<>();
    private final List<TestingWire> wires = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (TestingWire wire : wires) {
            wire.close();
        }
        nodes.forEach(TestingBroker::close);
    }

    @Test
    void theNewestMemberGetsEveryPublish(@TempDir Path folder) throws Exception {
        NKeyPair account = TestingOperator.pair(KeyType.ACCOUNT);
        NKeyPair user = TestingOperator.pair(KeyType.USER);
        String jwt = TestingOperator.user(user, account, null, UserLimits.UNLIMITED);
        TestingOperator operator = new TestingOperator()
                .preload(
                        account, AccountClaims.builder(account.publicKey(), "a").build());
        for (int i = 0; i < 3; i++) {
            ResolverConfig resolver = ResolverConfig.full(folder.resolve("n" + i));
            nodes.add(TestingBroker.node(operator.config(resolver), "n" + i, nodes.toArray(TestingBroker[]::new)));
            wires.add(TestingOperator.dial(nodes.getLast().port(), jwt, user));
            wires.getLast().flush();
        }
        List<Integer> receivers = new CopyOnWriteArrayList<>();
        int[] nodeOfMember = {1, 2, 0, 0};
        for (int i = 0; i < nodeOfMember.length; i++) {
            int member = i;
            InternalClient client = nodes.get(nodeOfMember[i])
                    .broker()
                    .accounts()
                    .find(account.publicKey())
                    .internalClient(ConnectionKind.JETSTREAM);
            var _ = client.subscribeQueue("orders", "_sys_penstock_publish_a", _ -> receivers.add(member));
            TestingSide.await(() -> remoteMembers() == Math.min(member + 1, 2));
            receivers.clear();
            for (int m = 0; m < MESSAGES; m++) {
                wires.getFirst().publish("orders", "", "x");
            }
            TestingSide.await(() -> receivers.size() == MESSAGES);
            assertThat(receivers).containsOnly(member);
        }
    }

    private long remoteMembers() {
        return nodes.getFirst().broker().routes(true).stream()
                .flatMap(route -> route.interest().stream())
                .filter(told -> told.pattern().equals("orders"))
                .count();
    }
}
