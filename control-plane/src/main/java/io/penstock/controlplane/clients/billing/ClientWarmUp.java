package io.penstock.controlplane.clients.billing;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.support.nats.ClientCrypto;
import io.penstock.support.warmup.WarmUpStep;
import jakarta.inject.Singleton;

/** Loads the NATS client's crypto library, and reads once from account-service and billing. */
@Singleton
final class ClientWarmUp implements WarmUpStep {
    private static final AccountService.Reason WHY = new AccountService.Reason("system:warm-up", "warm-up", "warm-up");

    private final AccountService accountService;
    private final Billing billing;

    ClientWarmUp(AccountService accountService, Billing billing) {
        this.accountService = accountService;
        this.billing = billing;
    }

    @Override
    public void run() {
        ClientCrypto.load();
        var _ = accountService.regions(WHY);
        if (billing.configured()) {
            var _ = billing.call(Billing.Call.of(WHY, "GET", "/plans"));
        }
    }
}
