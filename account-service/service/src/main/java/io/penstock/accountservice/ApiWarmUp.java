package io.penstock.accountservice;

import io.penstock.accountservice.account.ManagementGroup;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.Revocations;
import io.penstock.statement.StatementSecret;
import io.penstock.support.sql.Transaction;
import io.penstock.support.warmup.SelfRequests;
import io.penstock.support.warmup.WarmUpStep;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.UUID;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Asks for the management credential of an account that does not exist, and runs the queries that would follow. */
@Singleton
final class ApiWarmUp implements WarmUpStep {
    private static final String SECRET = "penstock.statement.secret";

    private final SelfRequests self;
    private final StatementSecret secret;
    private final Groups groups;
    private final Revocations revocations;

    ApiWarmUp(SelfRequests self, @ConfigProperty(name = SECRET) String secret, Groups groups, Revocations revocations) {
        this.self = self;
        this.secret = StatementSecret.parse(SECRET, secret);
        this.groups = groups;
        this.revocations = revocations;
    }

    @Override
    public void run() throws IOException {
        String account = UUID.randomUUID().toString();
        self.sendSigned(
                secret,
                "POST",
                "/internal/v1/accounts/" + account + "/management-credential",
                "{\"ttl_seconds\":1,\"purpose\":\"warm-up\"}",
                404);
        Transaction.run(() -> {
            var _ = groups.ofAccount(account, ManagementGroup.ID);
            var _ = revocations.lastRevokedSecond(account, "*");
        });
    }
}
