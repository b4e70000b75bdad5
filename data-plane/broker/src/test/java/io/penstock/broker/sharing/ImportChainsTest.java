package io.penstock.broker.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.auth.AccountConfig;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.auth.UserConfig;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.testkit.WireClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each account imports one service from the next under eight patterns, so the paths multiply with every account. */
class ImportChainsTest {
    private static final List<String> PATTERNS =
            List.of("x.x.x", "*.x.x", "x.*.x", "x.x.*", "*.*.x", "*.x.*", "x.*.*", "*.*.*");

    @AutoClose
    private TestingBroker broker;

    /** The last account comes first, so that each import is checked against all that follows it. */
    private static AuthConfig chain(int hops, boolean closed) {
        ExportConfig all =
                new ExportConfig(ShareKind.SERVICE, ">", List.of(), ResponseType.SINGLETON, null, null, 0, false);
        List<AccountConfig> accounts = new ArrayList<>();
        for (int i = hops; i >= 0; i--) {
            String next = "A" + (i + 1) % (hops + 1);
            List<String> subjects = i < hops || closed ? PATTERNS : List.of();
            List<ImportConfig> imports = subjects.stream()
                    .map(subject -> new ImportConfig(ShareKind.SERVICE, next, subject, subject, null, false, false))
                    .toList();
            accounts.add(new AccountConfig(
                    "A" + i,
                    null,
                    List.of(new UserConfig("A" + i, "p", null, null, List.of(), false)),
                    List.of(all),
                    imports,
                    List.of(),
                    AccountConfig.Limits.UNLIMITED,
                    null,
                    null));
        }
        return new AuthConfig(AuthorizationConfig.NONE, accounts, List.of(), null, null, false, null);
    }

    private InternalClient in(int account) {
        return broker.broker().accounts().find("A" + account).internalClient(ConnectionKind.JETSTREAM);
    }

    @ParameterizedTest
    @CsvSource({"2, 64, 64", "3, 512, 512", "14, 1, 1000"})
    void aMessagePassesABoundedNumberOfImports(int hops, int least, int most) throws Exception {
        broker = TestingBroker.start(chain(hops, false));
        AtomicInteger copies = new AtomicInteger();
        var _ = in(hops).subscribe("x.x.x", _ -> copies.incrementAndGet());

        for (int message = 0; message < 2; message++) {
            in(0).publish(Authority.COMMAND, "x.x.x", null, new byte[0], new byte[0]);
            assertThat(copies.getAndSet(0)).isBetween(least, most);
        }
    }

    @Test
    void aLongCycleIsFound() {
        assertThatThrownBy(() -> broker = TestingBroker.start(chain(14, true))).hasMessageContaining("cycle");
    }

    @ParameterizedTest
    @CsvSource({"3, PONG", "4, limit of 1000 service imports"})
    void aClientIsToldOfTheImportsThatItsMessageDidNotPass(int hops, String answer) throws Exception {
        broker = TestingBroker.start(chain(hops, false));
        try (WireClient client = new WireClient(broker.port())) {
            client.send("CONNECT {\"verbose\":false,\"user\":\"A0\",\"pass\":\"p\"}\r\nPUB x.x.x 0\r\n\r\nPING\r\n");

            assertThat(Stream.generate(() -> client.read(Duration.ofMinutes(1)))
                            .filter(line -> !line.startsWith("INFO"))
                            .findFirst()
                            .orElseThrow())
                    .contains(answer);
        }
    }
}
