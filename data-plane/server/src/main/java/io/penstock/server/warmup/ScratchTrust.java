package io.penstock.server.warmup;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Claims;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.RateLimits;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** An operator, an account and a user with random keys, which only the scratch nodes trust. */
final class ScratchTrust {
    /** The account has limits like a tenant's so that their checks run, but it never reaches them. */
    private static final RateLimits RATES = new RateLimits(10_000_000, 1 << 30, 100_000, 100_000);

    private static final JetStreamClaimLimits STORAGE =
            new JetStreamClaimLimits(1L << 30, 1L << 30, 100, 1_000, 10_000, 0, 0, false);

    private final NKeyPair user;
    private final String userJwt;
    private final String configuration;

    ScratchTrust(SecureRandom random) {
        NKeyPair operator = NKeyPair.generate(KeyType.OPERATOR, random);
        NKeyPair account = NKeyPair.generate(KeyType.ACCOUNT, random);
        String system = NKeyPair.generate(KeyType.ACCOUNT, random).publicKey();
        user = NKeyPair.generate(KeyType.USER, random);
        userJwt = sign(UserClaims.of(user.publicKey(), "warm-up", "", UserLimits.UNLIMITED, List.of()), account);
        AccountClaims tenant = AccountClaims.builder(account.publicKey(), "warm-up")
                .limits(AccountLimits.UNLIMITED.withJetStream(STORAGE))
                .tags(Stream.concat(RATES.toTags().stream(), Stream.of("penstock.pooled_limits"))
                        .toList())
                .build();
        configuration = """
                operator: "%s"
                resolver: MEMORY
                resolver_preload { %s: "%s", %s: "%s" }
                """.formatted(
                        sign(
                                new OperatorClaims(
                                        Registered.about(operator.publicKey(), "warm-up"),
                                        2,
                                        List.of(),
                                        List.of(),
                                        "",
                                        List.of(),
                                        system,
                                        "",
                                        false,
                                        Map.of()),
                                operator),
                        system,
                        sign(AccountClaims.builder(system, "SYS").build(), operator),
                        account.publicKey(),
                        sign(tenant, operator));
    }

    private static String sign(Claims claims, NKeyPair issuer) {
        return JwtEncoder.encode(claims, issuer, Instant.now().getEpochSecond());
    }

    /** The lines for a scratch node's configuration. */
    String configuration() {
        return configuration;
    }

    /** The user's fields of CONNECT, each with a leading comma. */
    String login(String nonce) {
        byte[] signature = user.sign(nonce.getBytes(StandardCharsets.US_ASCII));
        return ",\"jwt\":\"" + userJwt + "\",\"sig\":\""
                + Base64.getUrlEncoder().withoutPadding().encodeToString(signature) + '"';
    }
}
