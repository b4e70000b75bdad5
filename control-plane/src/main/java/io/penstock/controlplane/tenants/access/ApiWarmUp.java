package io.penstock.controlplane.tenants.access;

import io.penstock.support.warmup.SelfRequests;
import io.penstock.support.warmup.WarmUpStep;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.security.SecureRandom;

/** Calls the API with a token that does not exist. */
@Singleton
final class ApiWarmUp implements WarmUpStep {
    private final SelfRequests self;

    ApiWarmUp(SelfRequests self) {
        this.self = self;
    }

    @Override
    public void run() throws IOException {
        String token = TokenFormat.make(TokenFormat.Kind.PERSONAL, new SecureRandom());
        self.send("GET", "/v1/me", "Authorization: Bearer " + token, "", 401);
    }
}
