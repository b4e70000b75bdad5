package io.penstock.broker.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.sharing.ExportConfig;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.sharing.ExportSpec;
import io.penstock.broker.sharing.ImportSpec;
import io.penstock.broker.sharing.Revocations;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.tracing.TraceSampling;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.KeyType;
import io.penstock.claims.MessageTrace;
import io.penstock.claims.RateLimits;
import io.penstock.claims.ShareKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimsToAccountTest {
    private static final String KEY = TestingOperator.pair(KeyType.ACCOUNT).publicKey();

    private final AccountClaimsBuilder claims = AccountClaims.builder(KEY, "a");

    @Test
    void eachLimitKeepsItsPlace() {
        JetStreamClaimLimits storage = new JetStreamClaimLimits(11, 12, 13, 14, 15, 16, 17, true);
        AccountClaims limited = claims.limits(new AccountLimits(1, 2, 3, 4, 5, true, false, 6, 7, storage, Map.of()))
                .tags(List.of("penstock:default-replicas:5", "penstock.min_replicas:3"))
                .build();
        assertThat(ClaimsToAccount.limits(limited, RateLimits.NONE))
                .extracting("maxConnections", "maxLeafNodes", "maxSubscriptions", "maxPayload")
                .containsExactly(6L, 7L, 1L, 3L);
        assertThat(ClaimsToAccount.jetStream(limited))
                .isEqualTo(new JetStreamLimits(11, 12, 13, 14, 15, 16, 17, true, Map.of(), 5)
                        .withPolicy(3, false)
                        .withArchive(-1));
    }

    @Test
    void aTierHasItsOwnLimitsAndAnAbsentCountIsUnlimited() {
        Map<String, JetStreamClaimLimits> tiers = Map.of("R3", new JetStreamClaimLimits(0, 12, 0, 1, 0, 0, 0, false));
        AccountLimits limits =
                new AccountLimits(-1, -1, -1, -1, -1, true, false, -1, -1, JetStreamClaimLimits.DISABLED, tiers);
        assertThat(ClaimsToAccount.jetStream(claims.limits(limits).build()).tiers())
                .isEqualTo(Map.of("R3", new JetStreamLimits(0, 12, -1, 1, -1, -1, -1, false, Map.of(), 1)));
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "1, 1"})
    void tracingWithoutSamplingTakesEveryMessage(int written, int percent) {
        assertThat(ClaimsToAccount.traceSampling(
                        claims.trace(new MessageTrace("tr", written)).build()))
                .isEqualTo(new TraceSampling("tr", percent));
    }

    @Test
    void anExportKeepsItsSettings() {
        Export export = new Export(
                "e",
                "svc.*",
                ShareKind.SERVICE,
                true,
                Map.of("*", 9L),
                "Chunked",
                1,
                new Export.Latency(30, "took"),
                2,
                false,
                true,
                "",
                "");
        assertThat(ClaimsToAccount.sharing(claims.exports(List.of(export)).build())
                        .exports())
                .containsExactly(new ExportSpec(
                        io.penstock.broker.sharing.ShareKind.SERVICE,
                        "svc.*",
                        null,
                        true,
                        new Revocations(Map.of("*", 9L)),
                        ResponseType.CHUNKED,
                        Duration.ofNanos(1),
                        new ExportConfig.Latency(30, "took"),
                        2,
                        true));
    }

    @ParameterizedTest
    @CsvSource({
        "STREAM, pre, '', pre.a, a",
        "STREAM, pre., '', pre.a, a",
        "SERVICE, far, '', a, far",
        "SERVICE, '', near, near, a",
        "STREAM, '', '', a, a"
    })
    void theOldFieldIsAStreamsPrefixOrAServicesRemoteSubject(
            ShareKind kind, String to, String written, String local, String remote) {
        boolean service = kind == ShareKind.SERVICE;
        List<Import> imports = List.of(
                Import.of("no key", "b", "nobody", kind),
                new Import("lost wildcard", "c.*", KEY, "", "", "d", kind, false, false),
                new Import("i", "a", KEY, "", to, written, kind, service, !service));
        assertThat(ClaimsToAccount.sharing(claims.imports(imports).build()).imports())
                .singleElement()
                .extracting(
                        one -> one.path().local(),
                        one -> one.path().remote(),
                        ImportSpec::share,
                        ImportSpec::allowTrace)
                .containsExactly(local, remote, service, !service);
    }
}
