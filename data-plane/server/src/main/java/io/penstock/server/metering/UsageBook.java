package io.penstock.server.metering;

import io.penstock.broker.metering.MeterReading;
import io.penstock.server.metering.StorageMeter.Stored;
import io.penstock.server.metering.UsageReport.Boot;
import io.penstock.server.metering.UsageReport.Line;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The cumulative counters of one boot, and which of them the stream has yet to acknowledge. A failed report is not kept,
 * since the next one includes its counts: memory is one entry an account however long the stream is away.
 */
final class UsageBook {
    static final int ACCOUNTS_PER_REPORT = 500;
    /** An account that only keeps its stored bytes is reported once in this time. */
    static final long QUIET_MILLIS = 60_000;

    private static final long HOUR_MILLIS = 3_600_000;

    private static final class Entry {
        private final String account;
        private final long since;
        private MeterReading reading = MeterReading.ZERO;
        private BigInteger storageByteNanos = BigInteger.ZERO;
        private BigInteger archiveByteNanos = BigInteger.ZERO;
        private AccountUsage usage = AccountUsage.NONE;

        /** Whether the usage changed after the last acknowledgement. */
        private boolean changed;
        /** Whether the change is to be reported now. */
        private boolean waiting;

        private long from;

        /** Sequence of the last report that had this account. */
        private long sentIn;

        Entry(String account, long since) {
            this.account = account;
            this.since = since;
            this.from = since;
        }

        void add(long time, MeterReading growth, Stored stored, boolean due) {
            reading = reading.withoutConnections().plus(growth);
            storageByteNanos = storageByteNanos.add(stored.byteNanos());
            archiveByteNanos = archiveByteNanos.add(stored.archiveByteNanos());
            AccountUsage now = AccountUsage.of(reading, storageByteNanos, archiveByteNanos, stored.bytes());
            changed |= !now.equals(usage);
            waiting |= changed && (due || !now.onlyStoredSince(usage));
            usage = now;
            if (!changed) {
                from = time;
            }
        }
    }

    private final Boot boot;
    private final Map<String, Entry> entries = new HashMap<>();
    private long sampled;
    private long sequence;

    UsageBook(Boot boot) {
        this.boot = boot;
        this.sampled = boot.started();
    }

    /**
     * Adds what was used since the previous call. An account that is in neither map is forgotten once its counts are
     * acknowledged.
     */
    void add(long time, Map<String, MeterReading> growth, Map<String, Stored> storage) {
        growth.keySet().forEach(this::open);
        storage.keySet().forEach(this::open);
        // Billing counts by the hour, and closes a month soon after its last hour.
        boolean newHour = time / HOUR_MILLIS != sampled / HOUR_MILLIS;

        entries.forEach((account, entry) -> entry.add(
                time,
                growth.getOrDefault(account, MeterReading.ZERO),
                storage.getOrDefault(account, Stored.NONE),
                newHour || quietPeriod(account, time) != quietPeriod(account, sampled)));
        entries.values()
                .removeIf(entry ->
                        !entry.changed && !growth.containsKey(entry.account) && !storage.containsKey(entry.account));
        sampled = time;
    }

    /** Each account's periods begin at a time of their own, which spreads the reports. */
    private static long quietPeriod(String account, long time) {
        return Math.floorDiv(time + 1_000L * account.hashCode(), QUIET_MILLIS);
    }

    /** Has the next reports include the quiet accounts too. */
    void includeQuiet() {
        entries.values().forEach(entry -> entry.waiting = entry.changed);
    }

    private void open(String account) {
        entries.computeIfAbsent(account, name -> new Entry(name, sampled));
    }

    /** The next report, or null when all is acknowledged. Accounts take turns, so that failures starve none of them. */
    UsageReport next() {
        List<Entry> chosen = entries.values().stream()
                .filter(entry -> entry.waiting)
                .sorted(Comparator.comparingLong(entry -> entry.sentIn))
                .limit(ACCOUNTS_PER_REPORT)
                .toList();
        if (chosen.isEmpty()) {
            return null;
        }
        sequence++;
        chosen.forEach(entry -> entry.sentIn = sequence);
        List<Line> lines = chosen.stream()
                .map(entry -> new Line(entry.account, entry.since, Math.min(entry.from, sampled), entry.usage))
                .toList();
        return new UsageReport(boot, sequence, sampled, lines);
    }

    /** The stream has stored this report, which was made after the last {@link #add}. */
    void acknowledged(UsageReport report) {
        for (Line line : report.lines()) {
            Entry entry = entries.get(line.account());
            entry.waiting = false;
            entry.changed = false;
            entry.from = report.time();
        }
    }

    /** How many accounts have counts that are not acknowledged. */
    long waiting() {
        return entries.values().stream().filter(entry -> entry.waiting).count();
    }
}
