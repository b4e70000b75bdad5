package io.penstock.broker.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Registered;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustChainTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final NKeyPair IDENTITY = TestingOperator.pair(KeyType.OPERATOR);
    private static final String SIGNING = TestingOperator.pair(KeyType.OPERATOR).publicKey();
    private static final String SYSTEM = TestingOperator.pair(KeyType.ACCOUNT).publicKey();

    private static String operator(List<String> keys, String version, boolean strict, long expires) {
        Registered registered = Registered.about(IDENTITY.publicKey(), "o").expiringAt(expires);
        return JwtEncoder.encode(
                new OperatorClaims(registered, 2, List.of(), keys, "", List.of(), SYSTEM, version, strict, Map.of()),
                IDENTITY,
                1);
    }

    private static TrustChain of(String jwt) {
        return TrustChain.of(List.of(jwt), List.of(), "2.15.3-beta", NOW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStrictOperatorsIdentityKeySignsNothing(boolean strict) {
        TrustChain trust = of(operator(List.of(SIGNING), "", strict, 0) + "\n");
        assertThat(trust.trusts(SIGNING)).isTrue();
        assertThat(trust.trusts(IDENTITY.publicKey())).isEqualTo(!strict);
        assertThat(trust.isForbiddenIdentity(IDENTITY.publicKey())).isEqualTo(strict);
        assertThat(trust.isForbiddenIdentity(SIGNING)).isFalse();
        assertThat(trust.demandsSigningKeys(SIGNING)).isEqualTo(strict);
        assertThat(trust.demandsSigningKeys(IDENTITY.publicKey())).isFalse();
    }

    @Test
    void theFirstOperatorNamesTheSystemAccount() {
        List<String> jwts = List.of(operator(List.of(), "", false, 0), new TestingOperator().operatorJwt());
        assertThat(TrustChain.of(jwts, List.of(), "2.15.3", NOW).systemAccount())
                .isEqualTo(SYSTEM);
        assertThat(TrustChain.sameOperators(jwts.subList(0, 1), List.of(operator(List.of(SIGNING), "", true, 0))))
                .isTrue();
        assertThat(TrustChain.sameOperators(jwts.subList(0, 1), jwts.subList(1, 2)))
                .isFalse();
    }

    @Test
    void takesBareOperatorKeysInPlaceOfJwts() {
        assertThat(TrustChain.of(List.of(), List.of(SIGNING), "2.15.3", NOW).keys())
                .containsExactly(SIGNING);
        assertThatThrownBy(() -> TrustChain.of(List.of(), List.of(SYSTEM), "2.15.3", NOW))
                .hasMessageContaining("is not a public operator key");
        assertThatThrownBy(() -> TrustChain.of(List.of("x"), List.of(SIGNING), "2.15.3", NOW))
                .hasMessageContaining("exclude each other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.15.3", "2.15.2", "2.9.9", "1.99.99"})
    void meetsAnAssertedVersionUpToItsOwn(String version) {
        assertThat(of(operator(List.of(), version, false, 0)).keys()).containsExactly(IDENTITY.publicKey());
    }

    static Stream<Arguments> unusable() {
        return Stream.of(
                arguments("not a valid operator JWT", "a.b.c"),
                arguments("names no key that may sign", operator(List.of(), "", true, 0)),
                arguments("claim is expired", operator(List.of(), "", false, NOW.getEpochSecond() - 1)),
                arguments("is not an operator public key", operator(List.of(SYSTEM), "", false, 0)),
                arguments("MAJOR.MINOR.PATCH", operator(List.of(), "2.15", false, 0)),
                arguments("expects server version 2.15.4", operator(List.of(), "2.15.4", false, 0)),
                arguments("expects server version 3.0.0", operator(List.of(), "3.0.0", false, 0)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("unusable")
    void refusesAnOperatorWithTheReason(String reason, String jwt) {
        assertThatThrownBy(() -> of(jwt))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }
}
