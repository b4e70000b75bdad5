package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.routing.RemoteServer;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which wildcard of another server starts a push consumer, when the catalog has a stream on {@code in.>}. */
class RemoteStreamsTest {
    private static final class Catalog implements AccountListener {
        @Override
        public void accountEnabled(String account, InternalClient client, JetStreamLimits limits) {}

        @Override
        public void accountDisabled(String account) {}

        @Override
        public StreamSubjects streamFor(String account, String subject) {
            return new StreamSubjects("IN", List.of("in.>"));
        }
    }

    private static RemoteServer peer(ConnectionKind kind, boolean upgraded) {
        return (RemoteServer) Proxy.newProxyInstance(
                RemoteServer.class.getClassLoader(),
                new Class<?>[] {RemoteServer.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "kind" -> kind;
                    case "takesBucketGets" -> upgraded;
                    case "serverName" -> "peer";
                    case "equals" -> self == arguments[0];
                    case "hashCode" -> 0;
                    default -> null;
                });
    }

    @ParameterizedTest
    @CsvSource({
        "ROUTER, false, in.>, , , true",
        "ROUTER, false, >, , , false",
        "ROUTER, false, in.>, , edge, false",
        "ROUTER, true, in.>, , , false",
        "ROUTER, true, in.>, _sys_penstock_publish_a, , true",
        "GATEWAY, false, in.>, _sys_penstock_publish_a, , true",
        "GATEWAY, false, in.>, _sys_penstock_publish_a, edge, false",
        "GATEWAY, false, in.>, , , false"
    })
    void aStreamOfAnOlderNodeOrRegionCountsWithoutAnAnnouncement(
            ConnectionKind kind, boolean upgraded, String pattern, String queue, String site, boolean counts)
            throws Exception {
        try (TestingServer server = TestingServer.start()) {
            server.broker.accounts().addListener(new Catalog());
            LocalAccount account = (LocalAccount) server.broker.accounts().getOrCreate("A");
            var target = new SubscriptionTarget.Remote(peer(kind, upgraded), site, false);
            account.graph().add(new SubscriptionEntry(account, pattern, queue, target));

            assertThat(account.graph().hasReceiver("in.1", "")).isEqualTo(counts);
        }
    }
}
