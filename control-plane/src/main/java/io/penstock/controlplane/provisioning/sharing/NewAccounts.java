package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.AccountRepository;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/** Shares and imports name accounts by their keys, which a new account gets at its first sync. This waits for it. */
@ApplicationScoped
class NewAccounts {
    private final Caller caller;
    private final AccountRepository accounts;
    private final FirstSync firstSync;

    NewAccounts(Caller caller, AccountRepository accounts, FirstSync firstSync) {
        this.caller = caller;
        this.accounts = accounts;
        this.firstSync = firstSync;
    }

    /**
     * Waits for a few seconds at most, and only for accounts of the caller's organisation. Call it outside any transaction.
     *
     * @param resource the id in the request's path
     * @param own finds the id of that resource's account
     * @param other the id of the account that the request's body names
     */
    void awaitKeys(String resource, Function<Scope, String> own, @Nullable String other) {
        List<String> keyless = caller.onResource(
                resource,
                scope -> Stream.of(own.apply(scope), other)
                        .filter(Objects::nonNull)
                        .map(accounts::findById)
                        .filter(account -> account != null && account.orgId.equals(scope.orgId()))
                        .filter(account -> account.publicKey == null && account.deletedAt == null)
                        .map(account -> account.id)
                        .toList());
        keyless.forEach(firstSync::await);
    }
}
