package io.penstock.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class AccountRulesTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_796_000_000L);

    private final SecureRandom random = new SecureRandom();
    private final NKeyPair importer = NKeyPair.generate(KeyType.ACCOUNT, random);
    private final NKeyPair exporter = NKeyPair.generate(KeyType.ACCOUNT, random);

    @Test
    void acceptsAnOrdinaryAccount() {
        AccountClaims claims = account()
                .exports(List.of(Export.of("orders", "orders.*", ShareKind.STREAM)))
                .imports(List.of(Import.of("time", "time.now", exporter.publicKey(), ShareKind.SERVICE)))
                .mappings(Map.of(
                        "a.*", List.of(new WeightedMapping("b.$1", 60, ""), new WeightedMapping("c.$1", 40, ""))))
                .build();
        assertThat(claims.validate(NOW).issues()).isEmpty();
    }

    @Test
    void refusesMoreImportsAndExportsThanAllowed() {
        AccountLimits none =
                new AccountLimits(-1, -1, -1, 0, 0, false, false, -1, -1, JetStreamClaimLimits.DISABLED, Map.of());
        AccountClaims claims = account()
                .limits(none)
                .exports(List.of(Export.of("orders", "orders.*", ShareKind.STREAM)))
                .imports(List.of(Import.of("time", "time.now", exporter.publicKey(), ShareKind.SERVICE)))
                .build();
        assertBlocked(claims, "more imports", "more exports", "wildcard export");
    }

    @Test
    void refusesMappingsOfMoreThanAHundredPercentInOneCluster() {
        AccountClaims claims = account()
                .mappings(Map.of("a", List.of(new WeightedMapping("b", 60, ""), new WeightedMapping("c", 50, ""))))
                .build();
        assertBlocked(claims, "exceeds 100%");
        AccountClaims clusters = account()
                .mappings(Map.of("a", List.of(new WeightedMapping("b", 60, "x"), new WeightedMapping("c", 50, "y"))))
                .build();
        assertThat(clusters.validate(NOW).isBlocking(false)).isFalse();
    }

    @Test
    void refusesFlatAndTieredLimitsTogether() {
        JetStreamClaimLimits some = new JetStreamClaimLimits(0, 1 << 20, 0, 0, 0, 0, 0, false);
        AccountLimits both = new AccountLimits(-1, -1, -1, -1, -1, true, false, -1, -1, some, Map.of("R1", some));
        assertBlocked(account().limits(both).build(), "mutually exclusive");
    }

    @Test
    void acceptsAnActivationOfTheExporterOnly() {
        assertThat(account()
                        .imports(List.of(privateImport(exporter, importer.publicKey(), "orders.>")))
                        .build()
                        .validate(NOW)
                        .isBlocking(true))
                .isFalse();
        try (NKeyPair stranger = NKeyPair.generate(KeyType.ACCOUNT, random)) {
            assertBlocked(
                    account()
                            .imports(List.of(privateImport(stranger, importer.publicKey(), "orders.>")))
                            .build(),
                    "doesn't match account of import");
            assertBlocked(
                    account()
                            .imports(List.of(privateImport(exporter, stranger.publicKey(), "orders.>")))
                            .build(),
                    "included in");
        }
        assertBlocked(
                account()
                        .imports(List.of(privateImport(exporter, importer.publicKey(), "invoices.>")))
                        .build(),
                "doesn't match import");
    }

    @Test
    void refusesDuplicateServiceImportsFromOneAccount() {
        Import first = Import.of("a", "svc.a", exporter.publicKey(), ShareKind.SERVICE);
        assertBlocked(account().imports(List.of(first, first)).build(), "duplicate service import subject");
    }

    @Test
    void refusesOverlappingExportsAndBadTokenPositions() {
        Export wide = Export.of("a", "svc.>", ShareKind.SERVICE);
        Export narrow = Export.of("b", "svc.x", ShareKind.SERVICE);
        assertBlocked(account().exports(List.of(wide, narrow)).build(), "overlaps");
        Export position =
                new Export("c", "a.*.b", ShareKind.STREAM, true, Map.of(), "", 0, null, 3, false, false, "", "");
        assertBlocked(account().exports(List.of(position)).build(), "account_token_position");
    }

    @Test
    void refusesLocalSubjectsThatLoseWildcards() {
        Import share = new Import("a", "x.*.*", exporter.publicKey(), "", "", "y.$2", ShareKind.STREAM, false, false);
        assertBlocked(account().imports(List.of(share)).build(), "every wildcard");
        Import swapped =
                new Import("a", "x.*.*", exporter.publicKey(), "", "", "y.$2.$1", ShareKind.STREAM, false, false);
        assertThat(account().imports(List.of(swapped)).build().validate(NOW).isBlocking(true))
                .isFalse();
        Import beyond =
                new Import("a", "x.*.*", exporter.publicKey(), "", "", "y.$3.$1", ShareKind.STREAM, false, false);
        assertBlocked(account().imports(List.of(beyond)).build(), "do not exist");
    }

    @Test
    void refusesKeysOfTheWrongKind() {
        try (NKeyPair user = NKeyPair.generate(KeyType.USER, random)) {
            AccountClaims claims = account()
                    .signingKeys(List.of(new SigningKey(user.publicKey(), null)))
                    .revocations(Map.of(exporter.publicKey(), 5L))
                    .build();
            assertBlocked(claims, "signing key", "revocation");
        }
    }

    @Test
    void namesWhatTheReferenceLibraryRefusesWithoutBlockingIt() {
        ValidationResults results = account()
                .exports(List.of(Export.of("a", "o.>", ShareKind.STREAM), Export.of("b", "o.eu.>", ShareKind.STREAM)))
                .imports(List.of(
                        Import.of("a", "s.*", exporter.publicKey(), ShareKind.SERVICE),
                        Import.of("b", "s.x", exporter.publicKey(), ShareKind.SERVICE)))
                .build()
                .validate(NOW);

        assertThat(results.isBlocking(true)).isFalse();
        assertThat(results.unportable())
                .containsExactly(
                        "service imports 's.*' and 's.x' from account " + exporter.publicKey() + " overlap",
                        "stream exports 'o.>' and 'o.eu.>' overlap");
    }

    @Test
    void aBrokenTemplateIsAMistakeThatDoesNotBlockTheAccount() {
        Permissions.Rules rules = new Permissions.Rules(List.of("a.{{ name() }}", "a..b"), List.of());
        UserLimits template =
                UserLimits.UNLIMITED.withPermissions(new Permissions(rules, Permissions.Rules.NONE, null));

        ValidationResults results = withTemplate(template).validate(NOW);

        assertThat(results.isBlocking(true)).isFalse();
        assertThat(results.mistakes()).containsExactly("subject 'a..b' cannot have empty tokens");
    }

    @Test
    void aTemplateLimitOfZeroSurvivesSigning() throws InvalidTokenException {
        String jwt = JwtEncoder.encode(withTemplate(UserLimits.SCOPED), NKeyPair.generate(KeyType.OPERATOR, random), 5);

        assertThat(JwtDecoder.decodeAccount(jwt)
                        .signingKeys()
                        .getFirst()
                        .scope()
                        .template())
                .isEqualTo(UserLimits.SCOPED);
    }

    private AccountClaims withTemplate(UserLimits template) {
        return account()
                .signingKeys(List.of(new SigningKey(exporter.publicKey(), new SigningKey.Scope("r", template, ""))))
                .build();
    }

    private Import privateImport(NKeyPair signer, String to, String allowed) {
        String token = JwtEncoder.encode(
                new ActivationClaims(
                        Registered.about(to, allowed), 2, List.of(), allowed, ShareKind.STREAM, "", Map.of()),
                signer,
                5);
        return new Import("orders", "orders.eu", exporter.publicKey(), token, "", "", ShareKind.STREAM, false, false);
    }

    private AccountClaimsBuilder account() {
        return AccountClaims.builder(importer.publicKey(), "importer");
    }

    private static void assertBlocked(AccountClaims claims, String... findings) {
        ValidationResults results = claims.validate(NOW);
        assertThat(results.isBlocking(false)).isTrue();
        assertThat(results.toString()).contains(findings);
    }

    private static final String OTHER =
            NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom()).publicKey();
    private static final String USER =
            NKeyPair.generate(KeyType.USER, new SecureRandom()).publicKey();

    private static Arguments row(String finding, UnaryOperator<AccountClaimsBuilder> change) {
        return arguments(finding, change);
    }

    private static Arguments exporting(
            String finding, ShareKind kind, String responses, long threshold, Export.Latency latency, boolean trace) {
        return row(
                finding,
                a -> a.exports(List.of(new Export(
                        "e", "e", kind, false, Map.of(), responses, threshold, latency, 0, false, trace, "", ""))));
    }

    private static Arguments importing(
            String finding, String from, String subject, String to, String local, ShareKind kind) {
        return row(finding, a -> a.imports(List.of(new Import("i", subject, from, "", to, local, kind, false, false))));
    }

    private static Arguments flagged(String finding, String token, ShareKind kind, boolean share, boolean trace) {
        return row(finding, a -> a.imports(List.of(new Import("i", "i", OTHER, token, "", "", kind, share, trace))));
    }

    private static Arguments callout(String finding, List<String> users, List<String> accounts, String xkey) {
        return row(finding, a -> a.authorization(new ExternalAuthorization(users, accounts, xkey)));
    }

    static Stream<Arguments> shares() {
        ShareKind service = ShareKind.SERVICE;
        ShareKind stream = ShareKind.STREAM;
        return Stream.of(
                exporting("", service, "Chunked", 1, new Export.Latency(100, "r"), true),
                exporting("", service, "Stream", 0, new Export.Latency(0, "r"), false),
                exporting("error invalid type", ShareKind.UNKNOWN, "", 0, null, false),
                exporting("error response type and threshold", stream, "Stream", 0, null, false),
                exporting("error response type and threshold", stream, "", 1, null, false),
                exporting("error invalid response type", service, "stream", 0, null, false),
                exporting("error negative response threshold", service, "", -1, null, false),
                exporting("error latency tracking", stream, "", 0, new Export.Latency(1, "r"), false),
                exporting("error sampling", service, "", 0, new Export.Latency(101, "r"), false),
                exporting("error sampling", service, "", 0, new Export.Latency(-1, "r"), false),
                exporting("unportable the latency results", service, "", 0, new Export.Latency(1, "r.*"), false),
                exporting("error allow_trace", stream, "", 0, null, true),
                importing("error invalid type", OTHER, "i", "", "", ShareKind.UNKNOWN),
                importing("error account to import from", "", "i", "", "", stream),
                importing("mistake account to import from", USER, "i", "", "", stream),
                importing("error local_subject replaces to", OTHER, "i", "t", "l", stream),
                importing("error both, subject and local_subject", OTHER, "i.>", "", "l", stream),
                flagged("", "", service, true, false),
                flagged("", "", stream, false, true),
                flagged("error sharing information", "", stream, true, false),
                flagged("error allow_trace", "", service, false, true),
                flagged("error import 'i' contains an invalid activation", "a.b.c", stream, false, false));
    }

    static Stream<Arguments> settings() {
        return Stream.of(
                callout("", List.of(USER), List.of("*"), ""),
                callout("error external authorization cannot have accounts", List.of(), List.of(OTHER), ""),
                callout("error auth user", List.of(OTHER), List.of(), ""),
                callout("error allowed accounts can only be", List.of(USER), List.of(OTHER, "*"), ""),
                callout("error allowed account '", List.of(USER), List.of(USER), ""),
                callout("error xkey", List.of(USER), List.of(OTHER), OTHER),
                row("", a -> a.trace(new MessageTrace("t", 100)).clusterTraffic("owner")),
                row("", a -> a.trace(new MessageTrace("t", 0)).clusterTraffic("system")),
                row("error the trace sampling", a -> a.trace(new MessageTrace("t", 101))),
                row("error the trace sampling", a -> a.trace(new MessageTrace("t", -1))),
                row("error the trace destination", a -> a.trace(new MessageTrace("t.*", 1))),
                row("error cluster_traffic", a -> a.clusterTraffic("other")),
                row("", a -> a.description("d".repeat(8192))),
                row("error description and info_url", a -> a.description("d".repeat(8193))),
                row(
                        "error mapping 'a' has a weight",
                        a -> a.mappings(Map.of("a", List.of(new WeightedMapping("b", -1, ""))))),
                row(
                        "mistake signing key",
                        a -> a.signingKeys(List.of(new SigningKey(OTHER, null), new SigningKey(OTHER, null)))),
                row(
                        "unportable the limits of imports",
                        a -> a.limits(new AccountLimits(
                                -1, -1, -1, -2, -1, true, false, -1, -1, JetStreamClaimLimits.DISABLED, Map.of()))));
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource({"shares", "settings"})
    void gradesEachFinding(String finding, UnaryOperator<AccountClaimsBuilder> change) {
        assertFinding(change.apply(account()).build().validate(NOW), finding);
    }

    /** @param finding the grade and the beginning of the first issue; empty for none */
    static void assertFinding(ValidationResults results, String finding) {
        if (finding.isEmpty()) {
            assertThat(results.issues()).isEmpty();
        } else {
            String grade =
                    results.isBlocking(false) ? "error " : results.mistakes().isEmpty() ? "unportable " : "mistake ";
            assertThat(grade + results).startsWith(finding);
        }
    }

    @Test
    void anActivationMustFitTheKindAndTheExportersSubjectButMayHaveExpired() {
        ActivationClaims grant =
                ActivationClaims.of(importer.publicKey(), exporter.publicKey(), "far", ShareKind.SERVICE);
        String token = JwtEncoder.encode(grant.withRegistered(grant.registered().expiringAt(6)), exporter, 5);
        BiFunction<String, ShareKind, ValidationResults> checked = (subject, kind) -> account()
                .imports(List.of(new Import("i", subject, exporter.publicKey(), token, "far", "", kind, false, false)))
                .build()
                .validate(NOW);
        assertFinding(checked.apply("near", ShareKind.SERVICE), "");
        assertFinding(checked.apply("far", ShareKind.STREAM), "error mismatch between token import type");
    }

    @Test
    void everySettingOfSharesAndTracingSurvivesSigning() throws InvalidTokenException {
        AccountClaims claims = account()
                .exports(List.of(
                        new Export(
                                "a",
                                "a.*",
                                ShareKind.SERVICE,
                                true,
                                Map.of("*", 7L),
                                "Stream",
                                8,
                                new Export.Latency(9, "r"),
                                2,
                                true,
                                false,
                                "d",
                                "https://example.com"),
                        new Export(
                                "b",
                                "b",
                                ShareKind.SERVICE,
                                false,
                                Map.of(),
                                "",
                                0,
                                new Export.Latency(0, "r"),
                                0,
                                false,
                                true,
                                "",
                                "")))
                .imports(List.of(
                        new Import("c", "c", OTHER, "token", "to", "", ShareKind.SERVICE, true, false),
                        new Import("d", "d", OTHER, "", "", "local", ShareKind.STREAM, false, true)))
                .trace(new MessageTrace("t", 10))
                .build();
        AccountClaims read =
                JwtDecoder.decodeAccount(JwtEncoder.encode(claims, NKeyPair.generate(KeyType.OPERATOR, random), 5));
        assertThat(read.exports()).isEqualTo(claims.exports());
        assertThat(read.imports()).isEqualTo(claims.imports());
        assertThat(read.trace()).isEqualTo(claims.trace());
    }
}
