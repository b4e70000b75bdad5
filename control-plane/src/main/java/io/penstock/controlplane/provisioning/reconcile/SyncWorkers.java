package io.penstock.controlplane.provisioning.reconcile;

import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.group.GroupRepository;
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
import java.util.function.Predicate;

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
    private final GroupRepository groups;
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
            GroupRepository groups,
            Reconciler reconciler,
            Background background) {
        this.tenancy = tenancy;
        this.queue = queue;
        this.accounts = accounts;
        this.groups = groups;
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
        return syncUntil(accountId, account -> account.observedGeneration > 0);
    }

    @Override
    public void awaitGroup(String accountId, String groupId) {
        syncUntil(accountId, _ -> groups.count("id = ?1 and keyVersion is null", groupId) == 0);
    }

    /** Returns whether account-service has the account. {@code arrived} runs in a transaction. */
    private boolean syncUntil(String accountId, Predicate<AccountEntity> arrived) {
        Optional<String> org = tenancy.worker(() -> queue.organizationOf(accountId));
        if (org.isEmpty()) {
            return true;
        }
        long start = System.nanoTime();
        boolean tried = false;
        while (true) {
            AccountEntity waiting = tenancy.runAs(
                    org.get(),
                    _ -> accounts.findByIdOptional(accountId)
                            .filter(account -> !"deleting".equals(account.state) && !arrived.test(account))
                            .orElse(null));
            if (waiting == null) {
                return true;
            }
            long waited = System.nanoTime() - start;
            boolean stuck = "failed".equals(waiting.syncState) || waited > MAX_FIRST_WAIT.toNanos();
            if ((stuck && tried) || Thread.currentThread().isInterrupted()) {
                return waiting.publicKey != null;
            }
            // An outage may be over long before its task is due again.
            Optional<SyncQueue.Task> task =
                    tenancy.worker(() -> stuck ? queue.takeOver(accountId) : queue.take(accountId));
            // Each poll costs two transactions, so many waiting calls would slow down the syncs that they wait for.
            long pause = Math.max(POLL.toNanos(), waited / 10);
            task.ifPresentOrElse(reconciler::work, () -> LockSupport.parkNanos(pause));
            tried |= stuck || task.isPresent();
        }
    }
}
