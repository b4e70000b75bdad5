package io.penstock.accountservice.changes;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.observe.BackgroundJobs;
import io.quarkus.runtime.ShutdownEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/** Takes the nodes' audit events and writes them to the database once a second. Thread-safe. */
@ApplicationScoped
public class ChangeIntake {
    private static final Logger LOG = Logger.getLogger(ChangeIntake.class);

    /** Events of all accounts that wait in memory; it is reached only while the database is away. */
    private static final int MAX_WAITING = 100_000;

    private final ObjectMapper json;
    private final ChangeQueue queue;
    private final Clock clock;
    private final BackgroundJobs jobs;
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("client-changes").factory());

    // By the account's public key; guarded by this.
    private final Map<String, ChangeAllowance> allowances = new HashMap<>();
    private final Map<String, List<ClientChange>> waiting = new HashMap<>();
    private int waitingCount;

    ChangeIntake(ObjectMapper json, ChangeQueue queue, Clock clock, BackgroundJobs jobs) {
        this.json = json;
        this.queue = queue;
        this.clock = clock;
        this.jobs = jobs;
    }

    /** Starts writing. */
    public void start() {
        var _ = writer.scheduleWithFixedDelay(
                jobs.watched("writing client changes", this::flush), 1, 1, TimeUnit.SECONDS);
    }

    /** Takes an event on `$SYS.ACCOUNT.<account>.JS.AUDIT`. */
    public void accept(String subject, byte[] body) {
        try {
            ClientChange change = ClientChange.of(json.readTree(body), clock.instant());
            if (!change.id().isEmpty()) {
                admit(subject.split("\\.", -1)[2], change);
            }
        } catch (IOException e) {
            LOG.debugf("an event on %s is no JSON", subject);
        }
    }

    private synchronized void admit(String account, ClientChange change) {
        if (allowance(account).admit(change)) {
            hold(account, change);
        }
    }

    private synchronized ChangeAllowance allowance(String account) {
        return allowances.computeIfAbsent(account, key -> new ChangeAllowance());
    }

    private synchronized void hold(String account, ClientChange change) {
        if (waitingCount >= MAX_WAITING) {
            drop(account, List.of(change));
        } else {
            waiting.computeIfAbsent(account, key -> new ArrayList<>()).add(change);
            waitingCount++;
        }
    }

    private synchronized void drop(String account, List<ClientChange> changes) {
        changes.forEach(change -> allowance(account).drop(Math.max(1, change.dropped())));
    }

    /** Copies of what waits. It stays until it is written, so that a failure of the database loses nothing. */
    private synchronized Map<String, List<ClientChange>> batches() {
        Instant now = clock.instant();
        allowances.forEach((account, allowance) -> allowance.report(now).ifPresent(report -> hold(account, report)));
        allowances.values().removeIf(allowance -> allowance.isIdle(now));
        Map<String, List<ClientChange>> batches = new HashMap<>();
        waiting.forEach((account, changes) -> batches.put(account, List.copyOf(changes)));
        return batches;
    }

    private synchronized void written(String account, int count) {
        List<ClientChange> changes = waiting.get(account);
        changes.subList(0, count).clear();
        waitingCount -= count;
        if (changes.isEmpty()) {
            waiting.remove(account);
        }
    }

    private void flush() {
        try {
            batches().forEach((account, batch) -> {
                drop(account, queue.add(account, batch));
                written(account, batch.size());
            });
        } catch (RuntimeException e) {
            LOG.warnf("changes of clients could not be stored and are tried again: %s", e.getMessage());
        }
    }

    /** Writes what is waiting, since no other replica has these events. */
    void stop(@Observes ShutdownEvent event) {
        writer.close();
        flush();
    }
}
