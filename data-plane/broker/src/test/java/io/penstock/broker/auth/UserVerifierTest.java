package io.penstock.broker.auth;

import static io.penstock.broker.auth.JwtCases.ACCOUNT;
import static io.penstock.broker.auth.JwtCases.PLAIN_KEY;
import static io.penstock.broker.auth.JwtCases.SCOPED_KEY;
import static io.penstock.broker.auth.JwtCases.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.Management;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.broker.resolver.TrustChain;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class UserVerifierTest {
    private static final TestingOperator OPERATOR = new TestingOperator();

    @AutoClose
    private static TestingBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestingBroker.start(AuthConfig.OPEN);
    }

    /** A user of the scoped key is the control plane's. */
    private static Identity admit(
            String region, List<String> tags, NKeyPair signer, UserLimits limits, ConnectRequest request)
            throws Exception {
        String jwt = OPERATOR.sign(AccountClaims.builder(ACCOUNT.publicKey(), "a")
                .tags(tags)
                .signingKeys(List.of(
                        new SigningKey(PLAIN_KEY.publicKey(), null),
                        new SigningKey(
                                SCOPED_KEY.publicKey(),
                                new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, ""))))
                .build());
        LoadedAccount account = new LoadedAccount(
                broker.broker().accounts().getOrCreate("A"), JwtDecoder.decodeAccount(jwt), jwt, Instant.EPOCH);
        TrustChain trust = new TrustChain(List.of(), Set.of(OPERATOR.signing.publicKey()), "");
        String user = TestingOperator.user(USER, ACCOUNT, signer, limits);
        ConnectionInfo connection = new ConnectionInfo(
                1, ConnectionKind.CLIENT, ConnectionType.MQTT, "127.0.0.1", 1, "", false, "", "", List.of(), null);
        return new UserVerifier(() -> trust, () -> region)
                .admit(JwtDecoder.decodeUser(user), user, account, request, connection, Instant.now())
                .identity();
    }

    @Test
    void anAccountIsOpenOnlyInItsRegionsExceptToTheControlPlane() throws Exception {
        List<String> tags = List.of("penstock-region:east", "penstock-region:north");
        assertThat(admit("North", tags, PLAIN_KEY, UserLimits.UNLIMITED, null).management())
                .isFalse();
        assertThat(admit("west", List.of(), PLAIN_KEY, UserLimits.UNLIMITED, null)
                        .user())
                .isEqualTo(USER.publicKey());
        assertThat(admit("west", tags, SCOPED_KEY, UserLimits.SCOPED, null).management())
                .isTrue();
        assertThatThrownBy(() -> admit("west", tags, PLAIN_KEY, UserLimits.UNLIMITED, null))
                .isInstanceOf(RefusedException.class)
                .hasMessageEndingWith("is not open in region west");
    }

    @Test
    void mqttTakesBearerTokensOnly() throws Exception {
        ConnectRequest request = ConnectRequest.mqtt("id", "5", "u", "p");
        UserLimits bearer = JwtCases.limits(List.of(), List.of(), true, List.of());
        assertThat(admit(null, List.of(), PLAIN_KEY, bearer, request).user()).isEqualTo(USER.publicKey());
        assertThatThrownBy(() -> admit(null, List.of(), PLAIN_KEY, UserLimits.UNLIMITED, request))
                .hasMessageEndingWith("which MQTT needs");
    }
}
