package io.penstock.admin.backup.streams;

import io.penstock.admin.backup.service.Installation;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;

/** An operator with one tenant. Every login is the tenant's management user. */
final class TestingTenant implements Nodes.Logins {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The settings by which a node knows the tenant. */
    final String trust;

    final String devicePassword;
    private final Installation.Credential manager;

    TestingTenant() {
        NKeyPair operator = NKeyPair.generate(KeyType.OPERATOR, RANDOM);
        NKeyPair signer = NKeyPair.generate(KeyType.OPERATOR, RANDOM);
        NKeyPair management = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
        NKeyPair user = NKeyPair.generate(KeyType.USER, RANDOM);
        String system = NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey();
        NKeyPair devices = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
        String account = NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey();
        UserLimits bearer =
                new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
        String device = NKeyPair.generate(KeyType.USER, RANDOM).publicKey();
        devicePassword =
                JwtEncoder.encode(UserClaims.of(device, "d", account, UserLimits.SCOPED, List.of()), devices, 1);
        AccountClaims claims = AccountClaims.builder(account, "a")
                .limits(AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, 0, 0, 0, false)))
                .signingKeys(List.of(
                        new SigningKey(devices.publicKey(), new SigningKey.Scope("devices", bearer, "")),
                        new SigningKey(
                                management.publicKey(),
                                new SigningKey.Scope("penstock-management", UserLimits.UNLIMITED, ""))))
                .build();
        trust = """
                operator: "%s"
                authorization { timeout: 10 }
                resolver: MEMORY
                resolver_preload { %s: "%s", %s: "%s" }
                """.formatted(
                JwtEncoder.encode(
                        OperatorClaims.of(operator.publicKey(), "o", List.of(signer.publicKey()), system), operator, 1),
                system,
                JwtEncoder.encode(AccountClaims.builder(system, "SYS").build(), signer, 1),
                account,
                JwtEncoder.encode(claims, signer, 1));
        manager = new Installation.Credential(
                JwtEncoder.encode(
                        UserClaims.of(user.publicKey(), "u", account, UserLimits.SCOPED, List.of()), management, 1),
                new String(user.seed(), StandardCharsets.US_ASCII));
    }

    @Override
    public Installation.Credential account(String id) {
        return manager;
    }

    @Override
    public Installation.Credential metering() {
        return manager;
    }
}
