package io.penstock.broker.sharing;

import static io.penstock.broker.testing.TestingBroker.account;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.auth.AccountConfig;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.memory.MemoryKind;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingWire;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharingMemoryTest {

    private static TestingBroker start(ShareKind kind) throws Exception {
        List<ExportConfig> exports =
                List.of(new ExportConfig(kind, "shared", List.of(), ResponseType.SINGLETON, null, null, 0, false));
        List<ImportConfig> imports = List.of(new ImportConfig(kind, "A", "shared", null, null, false, false));
        List<AccountConfig> accounts = List.of(
                account("A", exports, List.of()), account("B", List.of(), imports), account("C", List.of(), imports));
        return TestingBroker.start(
                new AuthConfig(AuthorizationConfig.NONE, accounts, List.of(), null, null, false, null));
    }

    private static TestingWire as(TestingBroker node, String account) throws Exception {
        return TestingWire.admitted(node.port(), "\"user\":\"" + account + "\",\"pass\":\"p\"");
    }

    private static long held(TestingBroker node, String account) {
        return node.broker().accounts().find(account).memory().subscriptions().charged();
    }

    @Test
    void unansweredRequestsAreChargedToTheRequesterAlone() throws Exception {
        try (TestingBroker node = start(ShareKind.SERVICE);
                TestingWire service = as(node, "A");
                TestingWire greedy = as(node, "B");
                TestingWire other = as(node, "C")) {
            node.broker()
                    .reload(node.broker().options().toBuilder()
                            .maxSubscriptionMemory(128 * 1024)
                            .build());
            service.send("SUB shared 1");
            service.flush();
            long ofExporter = held(node, "A");

            for (int i = 0; i < 1000; i++) {
                greedy.publish("shared", "reply." + i, "greedy");
            }
            greedy.flush();
            long ofOther = held(node, "C");
            other.publish("shared", "reply", "other");
            other.flush();

            assertThat(held(node, "B")).isBetween(64L * 1024, 128L * 1024);
            assertThat(node.broker().memory().of(MemoryKind.SUBSCRIPTIONS).refusals())
                    .isPositive();
            assertThat(held(node, "A")).isEqualTo(ofExporter);
            assertThat(held(node, "C")).isGreaterThan(ofOther);
        }
    }

    @Test
    void theImporterPaysForItsShadowsUntilItUnsubscribes() throws Exception {
        try (TestingBroker node = start(ShareKind.STREAM);
                TestingWire importer = as(node, "B")) {
            importer.flush();
            long connected = held(node, "B");
            importer.send("SUB unique 1");
            importer.flush();
            long plain = held(node, "B") - connected;

            importer.send("SUB shared 2");
            importer.flush();
            assertThat(held(node, "B") - connected).isGreaterThan(plain * 5 / 2);
            assertThat(held(node, "A")).isZero();

            importer.send("UNSUB 1");
            importer.send("UNSUB 2");
            importer.flush();
            assertThat(held(node, "B")).isEqualTo(connected);
        }
    }
}
