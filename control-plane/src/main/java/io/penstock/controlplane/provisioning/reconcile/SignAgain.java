package io.penstock.controlplane.provisioning.reconcile;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.SyncQueue;
import jakarta.inject.Singleton;

/** Has an account signed again. A migration queues this when a release changes what the same settings compile to. */
@Singleton
class SignAgain implements DueHandler {
    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final SyncQueue queue;

    SignAgain(Tenancy tenancy, AccountRepository accounts, SyncQueue queue) {
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.queue = queue;
    }

    @Override
    public String kind() {
        return "account.sign";
    }

    @Override
    public void run(DueTasks.Task task) {
        tenancy.runAs(task.orgId(), _ -> {
            if (accounts.count("id = ?1 and state <> 'deleting'", task.accountId()) > 0) {
                queue.touch(task.orgId(), task.accountId());
            }
            return null;
        });
    }
}
