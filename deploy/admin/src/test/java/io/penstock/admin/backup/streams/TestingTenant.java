package io.penstock.admin.backup.streams;

import io.penstock.admin.backup.service.AccountGoneException;
import io.penstock.admin.backup.service.Installation;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;

/** An operator with the account {@code a}, and {@code b}, which imports its {@code out.>} as {@code in.>}. Every login is a management user. */
final class TestingTenant implements Nodes.Logins {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** The settings by which a node knows the tenant. */
    final String trust;

    final String devicePassword;
    final Installation.Account a;
    final Installation.Account b;

    /** Whether logins fail as those of a deleted account do. */
    volatile boolean deleted;

    private final Installation.Credential manager;
    private final Installation.Credential importer;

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
        AccountLimits limits =
                AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, 0, 0, 0, false));
        SigningKey managing = new SigningKey(
                management.publicKey(), new SigningKey.Scope("penstock-management", UserLimits.UNLIMITED, ""));
        a = new Installation.Account("a", true, true, account, List.of());
        b = new Installation.Account(
                "b",
                true,
                true,
                NKeyPair.generate(KeyType.ACCOUNT, RANDOM).publicKey(),
                List.of(new Import("out", "out.>", account, "", "", "in.>", ShareKind.STREAM, false, false)));
        AccountClaims importing = AccountClaims.builder(b.publicKey(), "b")
                .limits(limits)
                .imports(b.imports())
                .signingKeys(List.of(managing))
                .build();
        AccountClaims claims = AccountClaims.builder(account, "a")
                .limits(limits)
                .exports(List.of(Export.of("out", "out.>", ShareKind.STREAM)))
                .signingKeys(List.of(
                        new SigningKey(devices.publicKey(), new SigningKey.Scope("devices", bearer, "")), managing))
                .build();
        trust = """
                operator: "%s"
                authorization { timeout: 10 }
                resolver: MEMORY
                resolver_preload { %s: "%s", %s: "%s", %s: "%s" }
                """.formatted(
                JwtEncoder.encode(
                        OperatorClaims.of(operator.publicKey(), "o", List.of(signer.publicKey()), system), operator, 1),
                system,
                JwtEncoder.encode(AccountClaims.builder(system, "SYS").build(), signer, 1),
                account,
                JwtEncoder.encode(claims, signer, 1),
                b.publicKey(),
                JwtEncoder.encode(importing, signer, 1));
        manager = manager(user, account, management);
        importer = manager(user, b.publicKey(), management);
    }

    private static Installation.Credential manager(NKeyPair user, String account, NKeyPair management) {
        return new Installation.Credential(
                JwtEncoder.encode(
                        UserClaims.of(user.publicKey(), "u", account, UserLimits.SCOPED, List.of()), management, 1),
                new String(user.seed(), StandardCharsets.US_ASCII));
    }

    @Override
    public Installation.Credential account(String id) {
        if (deleted) {
            throw new AccountGoneException(id, null);
        }
        return id.equals("b") ? importer : manager;
    }

    @Override
    public Installation.Credential metering() {
        return manager;
    }
}
