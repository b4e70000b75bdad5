package io.penstock.billing.web;

import io.penstock.statement.StatementSecret;
import io.penstock.support.warmup.SelfRequests;
import io.penstock.support.warmup.WarmUpStep;
import jakarta.inject.Singleton;
import java.io.IOException;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Reads the plans, and the usage of an organisation that does not exist. */
@Singleton
final class ApiWarmUp implements WarmUpStep {
    private final SelfRequests self;
    private final StatementSecret secret;

    ApiWarmUp(SelfRequests self, @ConfigProperty(name = StatementFilter.SECRET_KEY) String secret) {
        this.self = self;
        this.secret = StatementSecret.parse(StatementFilter.SECRET_KEY, secret);
    }

    @Override
    public void run() throws IOException {
        self.sendSigned(secret, "GET", "/internal/v1/plans", "", 200);
        self.sendSigned(secret, "GET", "/internal/v1/orgs/warm-up/usage/summary", "", 404);
    }
}
