package io.penstock.benchmarks.sizes;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Claims;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeySigner;
import io.penstock.claims.NKeys;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.RateLimits;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** An operator with two accounts that have the Pro plan's limits. Clients without a JWT belong to the quiet one. */
public final class Operator {
    static final int CONNECTIONS = 10_000;
    static final int SUBSCRIPTIONS = 250_000;
    static final int STREAMS = 5_000;
    static final int CONSUMERS = 50_000;
    static final int LEAF_NODES = 50;
    static final int ACK_PENDING = 200_000;
    static final int PAYLOAD_BYTES = 8 << 20;
    private static final RateLimits RATES = new RateLimits(500_000, 500 << 20, 5_000, 2_000);
    private static final UserLimits BEARER =
            new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
    private static final SecureRandom RANDOM = new SecureRandom();

    static {
        // Bouncy Castle's native library does nothing for Ed25519, and loading it prints warnings.
        System.setProperty("org.bouncycastle.native.cpu_variant", "java");
    }

    /** Signs with Bouncy Castle, because the JDK's signer would take the cores from the nodes. */
    record Key(String publicKey, Ed25519PrivateKeyParameters secret) implements NKeySigner {
        static Key of(KeyType type) {
            Ed25519PrivateKeyParameters secret = new Ed25519PrivateKeyParameters(RANDOM);
            return new Key(
                    NKeys.encodePublicKey(type, secret.generatePublicKey().getEncoded()), secret);
        }

        @Override
        public byte[] sign(byte[] data) {
            byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
            secret.sign(Ed25519.Algorithm.Ed25519, null, data, 0, data.length, signature, 0);
            return signature;
        }
    }

    record User(String jwt, Key key) {}

    private final Key root = Key.of(KeyType.OPERATOR);
    private final Key quiet = Key.of(KeyType.ACCOUNT);
    private final Key loud = Key.of(KeyType.ACCOUNT);

    /** Returns the lines for each node's configuration. */
    public String configuration() {
        String system = Key.of(KeyType.ACCOUNT).publicKey;
        OperatorClaims operator = new OperatorClaims(
                Registered.about(root.publicKey, "bench"),
                2,
                List.of(),
                List.of(),
                "",
                List.of(),
                system,
                "",
                false,
                Map.of());
        return """
                operator: "%s"
                resolver: MEMORY
                resolver_preload { %s: "%s", %s: "%s", %s: "%s" }
                default_sentinel: "%s"
                max_payload: %d
                """.formatted(
                        sign(operator, root),
                        system,
                        sign(AccountClaims.builder(system, "SYS").build(), root),
                        quiet.publicKey,
                        pro(quiet),
                        loud.publicKey,
                        pro(loud),
                        user(quiet, BEARER).jwt,
                        PAYLOAD_BYTES);
    }

    private String pro(Key account) {
        JetStreamClaimLimits jetStream =
                new JetStreamClaimLimits(16L << 30, 1L << 40, STREAMS, CONSUMERS, ACK_PENDING, 0, 0, false);
        return sign(
                AccountClaims.builder(account.publicKey, "pro")
                        .limits(new AccountLimits(
                                SUBSCRIPTIONS,
                                -1,
                                PAYLOAD_BYTES,
                                500,
                                500,
                                true,
                                false,
                                CONNECTIONS,
                                LEAF_NODES,
                                jetStream,
                                Map.of()))
                        .tags(Stream.concat(RATES.toTags().stream(), Stream.of("penstock.pooled_limits"))
                                .toList())
                        .build(),
                root);
    }

    User quietUser() {
        return user(quiet, UserLimits.UNLIMITED);
    }

    User loudUser() {
        return user(loud, UserLimits.UNLIMITED);
    }

    String loudBearerToken() {
        return user(loud, BEARER).jwt;
    }

    private static User user(Key account, UserLimits limits) {
        Key key = Key.of(KeyType.USER);
        return new User(sign(UserClaims.of(key.publicKey, "user", "", limits, List.of()), account), key);
    }

    private static String sign(Claims claims, Key issuer) {
        return JwtEncoder.encode(claims, issuer, Instant.now().getEpochSecond());
    }
}
