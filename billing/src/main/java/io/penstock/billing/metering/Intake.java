package io.penstock.billing.metering;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.usage.Divisions;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageColumns;
import io.penstock.billing.usage.UsageWriter;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.jboss.logging.Logger;

/** Turns batches of reports into hours. A batch is one transaction, and a report counts once however often it comes. */
@ApplicationScoped
public class Intake {
    /** A report is refused if its time is further ahead of ours. */
    static final Duration MAX_AHEAD = Duration.ofMinutes(5);

    /** Serialises the intake of all processes. Organisations' ids, which name the other locks, have no spaces. */
    static final String LOCK = "usage intake";

    private static final Logger LOG = Logger.getLogger(Intake.class);
    private static final int EXCERPT_BYTES = 600;
    private static final int MAX_RELEASED_ROWS = 10_000;
    private static final String DATA_EXCEPTION = "22";

    private final Transactions transactions;
    private final Sql sql;
    private final IntakeStore store;
    private final Owners owners;
    private final UsageWriter writer;
    private final Divisions divisions;
    private final BillingClock clock;

    private record HeldHour(String publicKey, Instant hour, Usage usage) {}

    Intake(
            Transactions transactions,
            Sql sql,
            IntakeStore store,
            Owners owners,
            UsageWriter writer,
            Divisions divisions,
            BillingClock clock) {
        this.transactions = transactions;
        this.sql = sql;
        this.store = store;
        this.owners = owners;
        this.writer = writer;
        this.divisions = divisions;
        this.clock = clock;
    }

    /**
     * Returns when each message is counted, recognised as a repeat or quarantined. No content makes it fail.
     *
     * @param now the real time
     */
    public void ingest(List<byte[]> messages, Instant now) {
        List<Finding> findings;
        try {
            findings = transactions.worker(() -> apply(messages, now));
        } catch (RuntimeException e) {
            if (!isCausedByData(e)) {
                throw e;
            }
            if (messages.size() > 1) {
                messages.forEach(message -> ingest(List.of(message), now));
                return;
            }
            findings = transactions.worker(() -> {
                List<Finding> refused = List.of(unreadable("the database refuses its values", messages.getFirst()));
                store.quarantine(refused, now);
                return refused;
            });
        }
        if (!findings.isEmpty()) {
            Finding first = findings.getFirst();
            LOG.warnf(
                    "quarantined %d reports or samples, the first as %s: %s",
                    findings.size(), first.reason().key(), IntakeStore.printable(first.detail()));
        }
    }

    private List<Finding> apply(List<byte[]> messages, Instant now) {
        List<Finding> findings = new ArrayList<>();
        List<Report> readable = parse(messages, findings);
        transactions.lock(LOCK);
        List<Report> reports = admit(readable, now, findings);
        Set<String> keys = new HashSet<>();
        reports.forEach(report -> report.samples().forEach(sample -> keys.add(sample.publicKey())));

        DeltaRule rule = new DeltaRule(store.counters(keys, now), now);
        inSequence(reports).forEach(rule::apply);
        store.saveCounters(rule.changedCounters(), now);
        store.carrySkipped(rule.skipped());
        findings.addAll(rule.findings());
        store.quarantine(findings, now);

        Attribution attribution = new Attribution(sql, writer, divisions, owners.of(keys), clock.now());
        for (DeltaRule.Delta delta : rule.deltas()) {
            // Only the end is converted, so that a move of billing's clock does not stretch the interval.
            Instant to = clock.at(delta.to());
            attribution.add(delta.publicKey(), to.minus(Duration.between(delta.from(), delta.to())), to, delta.usage());
        }
        attribution.flush();
        return findings;
    }

    private static List<Report> parse(List<byte[]> messages, List<Finding> findings) {
        List<Report> reports = new ArrayList<>();
        for (byte[] message : messages) {
            try {
                reports.add(ReportParser.parse(message));
            } catch (ReportParser.UnreadableException e) {
                findings.add(unreadable(e.getMessage(), message));
            }
        }
        return reports;
    }

    private static Finding unreadable(String why, byte[] message) {
        String excerpt = new String(message, 0, Math.min(message.length, EXCERPT_BYTES), UTF_8);
        return new Finding(Finding.Reason.UNREADABLE, why + ": " + excerpt);
    }

    /** Records the new reports and returns those to count. */
    private List<Report> admit(List<Report> reports, Instant now, List<Finding> findings) {
        Map<String, Long> digests = store.digests(reports);
        List<Report> fresh = new ArrayList<>();
        List<Report> admitted = new ArrayList<>();
        for (Report report : reports) {
            Long known = digests.putIfAbsent(report.id(), report.digest());
            String name = "report " + report.id() + " of " + report.node();
            if (known == null) {
                fresh.add(report);
                if (report.time().isAfter(now.plus(MAX_AHEAD))) {
                    findings.add(new Finding(Finding.Reason.TIMESTAMP_IN_FUTURE, name + " is dated " + report.time()));
                } else {
                    admitted.add(report);
                }
            } else if (known != report.digest()) {
                findings.add(new Finding(Finding.Reason.DUPLICATE_CONFLICT, name + " came with other content"));
            }
        }
        store.saveDigests(fresh, now);
        return admitted;
    }

    /** Orders each boot's reports and keeps the boots interleaved as they were, which the sum of connections needs. */
    private static List<Report> inSequence(List<Report> reports) {
        Map<String, Queue<Report>> byBoot = new HashMap<>();
        for (Report report : reports) {
            byBoot.computeIfAbsent(report.boot(), _ -> new PriorityQueue<>(Comparator.comparingLong(Report::seq)))
                    .add(report);
        }
        return reports.stream().map(slot -> byBoot.get(slot.boot()).remove()).toList();
    }

    /** Moves held usage into the hours once the directory knows its public key. */
    @Scheduled(every = "5s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void attributeHeldUsage() {
        int released;
        do {
            released = transactions.worker(this::releaseHeld);
        } while (released == MAX_RELEASED_ROWS);
    }

    private int releaseHeld() {
        transactions.lock(LOCK);
        List<HeldHour> hours = sql.list(
                """
                delete from usage_held where ctid = any (array(
                  select ctid from usage_held h
                  where reason = 'UNKNOWN_KEY' and exists (select from usage_owner o where o.public_key = h.public_key)
                  limit ?))
                returning *
                """,
                row -> new HeldHour(row.getString("public_key"), Sql.instant(row, "hour"), UsageColumns.read(row)),
                MAX_RELEASED_ROWS);
        if (!hours.isEmpty()) {
            List<String> keys =
                    hours.stream().map(HeldHour::publicKey).distinct().toList();
            Attribution attribution = new Attribution(sql, writer, divisions, owners.of(keys), clock.now());
            hours.forEach(held -> attribution.add(held.publicKey(), held.hour(), held.hour(), held.usage()));
            attribution.flush();
        }
        return hours.size();
    }

    private static boolean isCausedByData(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException refusal
                    && String.valueOf(refusal.getSQLState()).startsWith(DATA_EXCEPTION)) {
                return true;
            }
        }
        return false;
    }
}
