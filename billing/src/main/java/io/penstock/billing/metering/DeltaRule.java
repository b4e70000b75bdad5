package io.penstock.billing.metering;

import io.penstock.billing.usage.Meter;
import io.penstock.billing.usage.Usage;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Turns cumulative samples into usage over intervals of real time. One instance serves one batch and does no I/O. */
final class DeltaRule {
    /** Counters are deleted when they have not been reported for this long. */
    static final Duration COUNTER_RETENTION = Duration.ofDays(400);

    /** Usage spread over a longer interval is marked as estimated. */
    static final Duration MAX_EXACT_INTERVAL = Duration.ofMinutes(15);

    /** Bounds the hours that one sample can touch after a node's clock has jumped forward. */
    static final Duration MAX_INTERVAL = Duration.ofDays(66);

    private static final BigInteger MAX_TRAFFIC_DELTA = BigInteger.TEN.pow(16);

    /** Usage in [from, to). Its connections were open during the whole interval. */
    record Delta(String publicKey, Instant from, Instant to, Usage usage) {}

    private final Instant now;
    private final Map<String, Map<Counter.Key, Counter>> countersByAccount = new HashMap<>();
    private final Map<Counter.Key, Counter> changed = new LinkedHashMap<>();
    private final List<Delta> deltas = new ArrayList<>();
    private final List<Delta> skipped = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();

    /** @param known the stored counters of the batch's accounts */
    DeltaRule(List<Counter> known, Instant now) {
        this.now = now;
        known.forEach(counter -> countersOf(counter.key().publicKey()).put(counter.key(), counter));
    }

    void apply(Report report) {
        report.samples().forEach(sample -> apply(report, sample));
    }

    private void apply(Report report, Report.Sample sample) {
        Counter.Key key = new Counter.Key(sample.publicKey(), report.boot(), sample.since());
        Counter last = countersOf(key.publicKey()).get(key);
        if (last != null && report.seq() <= last.seq()) {
            // A later report has already covered these counters. Only the gauge is news.
            addPeak(key.publicKey(), report.time(), sample.values().connections());
            return;
        }
        Usage rise = last == null ? sample.values() : sample.values().minus(last.values());
        if (!isPlausible(report, sample, rise)) {
            return;
        }
        boolean clockWentBack = last != null && report.time().isBefore(last.time());
        Instant to = clockWentBack ? last.time() : report.time();
        Instant from = start(sample, last, to);
        Counter next = last == null
                ? new Counter(key, report.seq(), to, sample.values(), from, 0)
                : new Counter(
                        key,
                        report.seq(),
                        to,
                        sample.values(),
                        last.time(),
                        last.values().connections());
        countersOf(key.publicKey()).put(key, next);
        changed.put(key, next);

        boolean estimated = clockWentBack || Duration.between(from, to).compareTo(MAX_EXACT_INTERVAL) > 0;
        long held = Math.min(next.previousConnections(), sample.values().connections());
        Delta delta =
                new Delta(key.publicKey(), from, to, rise.withConnections(held).withEstimated(estimated));
        if (last == null && sample.since().isBefore(now.minus(COUNTER_RETENTION))) {
            quarantine(Finding.Reason.UNKNOWN_START, report, sample, "counting began at " + sample.since());
            skipped.add(delta);
        } else {
            deltas.add(delta);
        }
        addPeak(key.publicKey(), next.previousTime(), connectionsAt(key.publicKey(), next.previousTime()));
        addPeak(key.publicKey(), to, connectionsAt(key.publicKey(), to));
    }

    /** A refused sample leaves the counter as it was, so that no byte is counted twice if the values recover. */
    private boolean isPlausible(Report report, Report.Sample sample, Usage rise) {
        for (Meter meter : Meter.values()) {
            BigInteger quantity = rise.of(meter);
            if (quantity.signum() < 0) {
                quarantine(
                        Finding.Reason.COUNTER_WENT_BACK, report, sample, meter.key() + " fell by " + quantity.abs());
                return false;
            }
            boolean stored = meter == Meter.STORAGE_BYTE_SECONDS || meter == Meter.ARCHIVE_BYTE_SECONDS;
            if (!stored && quantity.compareTo(MAX_TRAFFIC_DELTA) > 0) {
                quarantine(Finding.Reason.IMPLAUSIBLE, report, sample, meter.key() + " rose by " + quantity);
                return false;
            }
        }
        return true;
    }

    private static Instant start(Report.Sample sample, Counter last, Instant to) {
        // Without an earlier sample the rise covers everything since counting began, but the node says when it rose.
        Instant from = latest(sample.from(), last == null ? sample.since() : last.time());
        return from.isAfter(to) ? to : latest(from, to.minus(MAX_INTERVAL));
    }

    private static Instant latest(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }

    private long connectionsAt(String publicKey, Instant instant) {
        long sum = 0;
        for (Counter counter : countersOf(publicKey).values()) {
            sum += counter.connectionsAt(instant);
        }
        return sum;
    }

    private void addPeak(String publicKey, Instant instant, long connections) {
        if (connections > 0) {
            deltas.add(new Delta(publicKey, instant, instant, Usage.NONE.withConnections(connections)));
        }
    }

    private void quarantine(Finding.Reason reason, Report report, Report.Sample sample, String what) {
        findings.add(new Finding(
                reason,
                "report " + report.id() + " of " + report.node() + ", account " + sample.publicKey() + ": " + what));
    }

    private Map<Counter.Key, Counter> countersOf(String publicKey) {
        return countersByAccount.computeIfAbsent(publicKey, _ -> new HashMap<>());
    }

    List<Counter> changedCounters() {
        return List.copyOf(changed.values());
    }

    List<Delta> deltas() {
        return deltas;
    }

    /** Usage that is in the counters but must not be billed. */
    List<Delta> skipped() {
        return skipped;
    }

    List<Finding> findings() {
        return findings;
    }
}
