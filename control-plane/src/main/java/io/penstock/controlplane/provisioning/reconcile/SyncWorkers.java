package io.penstock.controlplane.provisioning.reconcile;

import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/**
 * Works off the queue of accounts to reconcile. Half of the workers take the newest task, so that a tenant's change does not wait
 * behind a change to all accounts. A call on a new account does that account's task itself.
 */
@ApplicationScoped
class SyncWorkers implements FirstSync {
    private static final int WORKERS_PER_ORDER = 2;
    private static final Duration MAX_FIRST_WAIT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Tenancy tenancy;
    private final SyncQueue queue;
    private final AccountRepository accounts;
    private final Reconciler reconciler;
    private final Background background;
    private final Map<SyncQueue.Order, Semaphore> free = Map.of(
            SyncQueue.Order.OLDEST,
            new Semaphore(WORKERS_PER_ORDER),
            SyncQueue.Order.NEWEST,
            new Semaphore(WORKERS_PER_ORDER));
    /** The accounts that workers of this process have. A change during the work makes a task due again. */
    private final Set<String> working = ConcurrentHashMap.newKeySet();

    SyncWorkers(
            Tenancy tenancy,
            SyncQueue queue,
            AccountRepository accounts,
            Reconciler reconciler,
            Background background) {
        this.tenancy = tenancy;
        this.queue = queue;
        this.accounts = accounts;
        this.reconciler = reconciler;
        this.background = background;
    }

    @Scheduled(every = "${penstock.reconciler.every:1s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void tick() {
        for (SyncQueue.Order order : SyncQueue.Order.values()) {
            while (free.get(order).availablePermits() > 0) {
                Optional<SyncQueue.Task> first = tenancy.worker(() -> queue.take(order));
                if (first.isEmpty()) {
                    return;
                }
                free.get(order).acquireUninterruptibly();
                background.run("reconciling", () -> drain(order, first));
            }
        }
    }

    private void drain(SyncQueue.Order order, Optional<SyncQueue.Task> first) {
        try {
            Optional<SyncQueue.Task> task = first;
            while (task.isPresent()) {
                work(task.get());
                task = Thread.currentThread().isInterrupted()
                        ? Optional.empty()
                        : tenancy.worker(() -> queue.take(order));
            }
        } finally {
            free.get(order).release();
        }
    }

    private void work(SyncQueue.Task task) {
        if (!working.add(task.accountId())) {
            tenancy.worker(() -> {
                queue.again(task, POLL, false);
                return null;
            });
            return;
        }
        try {
            reconciler.work(task);
        } finally {
            working.remove(task.accountId());
        }
    }

    @Override
    public boolean await(String accountId) {
        Optional<String> org = tenancy.worker(() -> queue.organizationOf(accountId));
        if (org.isEmpty()) {
            return true;
        }
        long deadline = System.nanoTime() + MAX_FIRST_WAIT.toNanos();
        while (true) {
            AccountEntity account = tenancy.runAs(org.get(), _ -> accounts.findById(accountId));
            if (account == null || account.observedGeneration > 0 || "deleting".equals(account.state)) {
                return true;
            }
            if ("failed".equals(account.syncState)
                    || System.nanoTime() - deadline > 0
                    || Thread.currentThread().isInterrupted()) {
                return account.publicKey != null;
            }
            tenancy.worker(() -> queue.take(accountId))
                    .ifPresentOrElse(this::work, () -> LockSupport.parkNanos(POLL.toNanos()));
        }
    }
}
