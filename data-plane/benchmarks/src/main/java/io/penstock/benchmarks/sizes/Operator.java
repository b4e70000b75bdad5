package io.penstock.benchmarks.sizes;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Claims;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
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

/** An operator with two accounts that have the Pro plan's limits. Clients without a JWT belong to the quiet one. */
final class Operator {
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

    record User(String jwt, NKeyPair key) {}

    private final NKeyPair root = NKeyPair.generate(KeyType.OPERATOR, RANDOM);
    private final NKeyPair quiet = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
    private final NKeyPair loud = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);

    /** Returns the lines for each node's configuration. */
    String configuration() {
        String system = NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey();
        OperatorClaims operator = new OperatorClaims(
                Registered.about(root.publicKey(), "bench"),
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
                        quiet.publicKey(),
                        pro(quiet),
                        loud.publicKey(),
                        pro(loud),
                        user(quiet, BEARER).jwt,
                        PAYLOAD_BYTES);
    }

    private String pro(NKeyPair account) {
        JetStreamClaimLimits jetStream =
                new JetStreamClaimLimits(16L << 30, 1L << 40, STREAMS, CONSUMERS, ACK_PENDING, 0, 0, false);
        return sign(
                AccountClaims.builder(account.publicKey(), "pro")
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

    private static User user(NKeyPair account, UserLimits limits) {
        NKeyPair key = NKeyPair.generate(KeyType.USER, RANDOM);
        return new User(sign(UserClaims.of(key.publicKey(), "user", "", limits, List.of()), account), key);
    }

    private static String sign(Claims claims, NKeyPair issuer) {
        return JwtEncoder.encode(claims, issuer, Instant.now().getEpochSecond());
    }
}
