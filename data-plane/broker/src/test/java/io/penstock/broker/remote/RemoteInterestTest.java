package io.penstock.broker.remote;

import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Subscription;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.route.RouteSnapshot.RouteInterest;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.testing.TestingBroker;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RemoteInterestTest {
    private static final int ACCOUNTS = 60;

    @Test
    void accountsShareTheTextOfAPatternButNotItsSubscription() throws Exception {
        try (TestingBroker near = TestingBroker.node(AuthConfig.OPEN, "near");
                TestingBroker far = TestingBroker.node(AuthConfig.OPEN, "far", near)) {
            List<Subscription> subscriptions = new ArrayList<>();
            for (int i = 0; i < ACCOUNTS; i++) {
                subscriptions.add(far.broker().accounts().getOrCreate("A" + i).subscribe("orders", null, _ -> 1));
            }
            await(() -> orders(near).size() == ACCOUNTS);

            Set<String> texts = Collections.newSetFromMap(new IdentityHashMap<>());
            orders(near).forEach(interest -> texts.add(interest.pattern()));
            // Each route of the pool has its own copy.
            assertThat(texts.size()).isLessThan(ACCOUNTS / 4);

            subscriptions.getFirst().remove();
            await(() -> orders(near).size() == ACCOUNTS - 1);
            assertThat(orders(near))
                    .extracting(RouteInterest::account)
                    .doesNotContain("A0")
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aLostNodesInterestGoesInTurnsAndThatOfSmallAccountsFirst() throws Exception {
        try (TestingBroker node = TestingBroker.start(AuthConfig.OPEN)) {
            LocalRegistry registry = (LocalRegistry) node.broker().accounts();
            AtomicInteger held = new AtomicInteger();
            RemoteServer server = (RemoteServer) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {RemoteServer.class},
                    (self, method, arguments) -> switch (method.getName()) {
                        case "countInterest" -> held.addAndGet((int) arguments[0]);
                        case "hashCode" -> 0;
                        case "equals" -> self == arguments[0];
                        default -> throw new UnsupportedOperationException(method.getName());
                    });
            RemoteInterest interest = new RemoteInterest(
                    registry, () -> RoutePermissions.ALL, _ -> new SubscriptionTarget.Remote(server, null, false));
            int many = 3 * RemoteInterest.REMOVED_IN_A_TURN;
            for (int i = 0; i < many; i++) {
                interest.set(new Interest("A", "s." + i, null, null, null), 1);
            }
            interest.set(new Interest("B", "s", null, null, null), 1);
            Deque<Runnable> turns = new ArrayDeque<>();

            interest.clear(turns::add);

            assertThat(registry.find("B").hasInterest("s")).isFalse();
            assertThat(held).hasValueGreaterThan(many - RemoteInterest.REMOVED_IN_A_TURN);
            while (!turns.isEmpty()) {
                turns.remove().run();
            }
            assertThat(held).hasValue(0);
        }
    }

    @Test
    void valuesInOneSlotAreNeverConfused() {
        RecentValues<String> values = new RecentValues<>(1);
        // These two also have the same hash code.
        assertThat(values.share("Aa")).isEqualTo("Aa");
        assertThat(values.share("BB")).isEqualTo("BB");
        assertThat(values.share("Aa")).isEqualTo("Aa");
    }

    private static List<RouteInterest> orders(TestingBroker node) {
        return node.broker().routes(true).stream()
                .flatMap(route -> route.interest().stream())
                .filter(interest -> interest.pattern().equals("orders"))
                .toList();
    }
}
