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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Takes the nodes' audit events, writes them to the database once a second, and then confirms them. Thread-safe. */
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

    /** The ids that came since the last write, with repeats and those that are only counted. */
    private final Map<String, Set<String>> unconfirmed = new HashMap<>();

    private int unconfirmedCount;
    private volatile BiConsumer<String, Set<String>> confirm = (_, _) -> {};

    /** What one account's write stores, and the ids that need no repeat after it. */
    private record Batch(String account, List<ClientChange> changes, Set<String> ids) {}

    ChangeIntake(ObjectMapper json, ChangeQueue queue, Clock clock, BackgroundJobs jobs) {
        this.json = json;
        this.queue = queue;
        this.clock = clock;
        this.jobs = jobs;
    }

    /** Starts writing. {@code onStored} gets an account's public key and the ids that its nodes may forget. */
    public void start(BiConsumer<String, Set<String>> onStored) {
        confirm = onStored;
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
        if (unconfirmedCount < MAX_WAITING
                && unconfirmed.computeIfAbsent(account, _ -> new HashSet<>()).add(change.id())) {
            unconfirmedCount++;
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
    private synchronized List<Batch> batches() {
        Instant now = clock.instant();
        allowances.forEach((account, allowance) -> allowance.report(now).ifPresent(report -> hold(account, report)));
        allowances.values().removeIf(allowance -> allowance.isIdle(now));
        return Stream.concat(waiting.keySet().stream(), unconfirmed.keySet().stream())
                .distinct()
                .map(account -> new Batch(
                        account,
                        List.copyOf(waiting.getOrDefault(account, List.of())),
                        Set.copyOf(unconfirmed.getOrDefault(account, Set.of()))))
                .toList();
    }

    private synchronized void written(Batch batch) {
        waiting.computeIfPresent(batch.account, (_, changes) -> {
            changes.subList(0, batch.changes.size()).clear();
            return changes.isEmpty() ? null : changes;
        });
        waitingCount -= batch.changes.size();
        unconfirmed.computeIfPresent(batch.account, (_, ids) -> {
            ids.removeAll(batch.ids);
            return ids.isEmpty() ? null : ids;
        });
        unconfirmedCount -= batch.ids.size();
    }

    private void flush() {
        try {
            for (Batch batch : batches()) {
                if (!batch.changes.isEmpty()) {
                    drop(batch.account, queue.add(batch.account, batch.changes));
                }
                written(batch);
                confirm.accept(batch.account, batch.ids);
            }
        } catch (RuntimeException e) {
            LOG.warnf("changes of clients could not be stored and are tried again: %s", e.getMessage());
        }
    }

    /** Writes what is waiting, which a node of 0.6.0 does not repeat. */
    void stop(@Observes ShutdownEvent event) {
        writer.close();
        flush();
    }
}
