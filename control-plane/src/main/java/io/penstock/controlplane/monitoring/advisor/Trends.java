package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Turns the broker's counters into amounts within a sliding window. One instance serves one check: it reads the marks of the check
 * before and collects those for the next. Pure.
 */
final class Trends {
    /** Growth is kept in at most this many steps, whatever the sampler's interval. */
    private static final int STEPS = 10;

    private final Map<String, Mark> before;
    private final Map<String, Mark> after = new TreeMap<>();
    private final long now;
    private final long window;
    private final boolean zeroWithoutMark;
    private boolean allRead = true;

    /** Times are milliseconds since the epoch. {@code from} and {@code until} are those of the first and last growth. */
    record Step(long from, long until, long amount) {}

    /**
     * A counter as it was last read. A counter that stands at zero has no mark.
     *
     * @param settings a hash of the settings under which it was read
     * @param since when its leader began to count
     */
    record Mark(int settings, long since, long value, List<Step> steps) {}

    /** One counter of one target. A change of {@code settings} forgets the growth so far, so a fix takes effect at once. */
    record Counter(String name, Target target, Object settings) {
        String key() {
            return name + " " + target.key();
        }
    }

    /** @param zeroWithoutMark whether the check before read every counter */
    Trends(Map<String, Mark> before, boolean zeroWithoutMark, Instant now, Duration window) {
        this.before = before;
        this.zeroWithoutMark = zeroWithoutMark;
        this.now = now.toEpochMilli();
        this.window = window.toMillis();
    }

    /** By how much the counter grew since the check before. */
    long growth(Counter counter, JsonNode status, long value) {
        long since = since(status);
        Mark mark = before.get(counter.key());
        if (mark == null) {
            return zeroWithoutMark || since >= now - window ? value : 0;
        }
        if (mark.settings() != hash(counter)) {
            return 0;
        }
        return mark.since() == since ? Math.max(0, value - mark.value()) : value;
    }

    /** Notes the counter's value and all its growth, and returns the amount within the window. */
    long observe(Counter counter, JsonNode status, long value) {
        return observe(counter, status, value, growth(counter, status, value));
    }

    /** Notes the counter's value and the part of its growth that counts, and returns the amount within the window. */
    long observe(Counter counter, JsonNode status, long value, long counted) {
        Mark mark = before.get(counter.key());
        List<Step> steps = new ArrayList<>();
        if (mark != null && mark.settings() == hash(counter)) {
            mark.steps().stream().filter(step -> step.until() > now - window).forEach(steps::add);
        }
        if (counted > 0) {
            boolean joins = !steps.isEmpty() && steps.getLast().from() > now - window / STEPS;
            Step last = joins ? steps.removeLast() : new Step(now, now, 0);
            steps.add(new Step(last.from(), now, last.amount() + counted));
        }
        if (value > 0 || !steps.isEmpty()) {
            after.put(counter.key(), new Mark(hash(counter), since(status), value, steps));
        }
        return steps.stream().mapToLong(Step::amount).sum();
    }

    /**
     * Notes a level, and returns its change per second over about the last {@code span}. Its steps hold earlier levels. The
     * result is zero until the level has been watched for a tenth of the span.
     */
    double slope(Counter counter, long level, Duration span) {
        Mark mark = before.get(counter.key());
        List<Step> levels =
                new ArrayList<>(mark != null && mark.settings() == hash(counter) ? mark.steps() : List.of());
        long gap = span.toMillis() / STEPS;
        if (levels.isEmpty() || levels.getLast().from() <= now - gap) {
            levels.add(new Step(now, now, level));
        }
        while (levels.size() > 1 && levels.get(1).from() <= now - span.toMillis()) {
            levels.removeFirst();
        }
        after.put(counter.key(), new Mark(hash(counter), 0, level, levels));
        Step first = levels.getFirst();
        return now - first.from() < gap
                ? 0
                : 1000.0 * (double) (level - first.amount()) / (double) (now - first.from());
    }

    /** Notes whether a state holds, and returns whether every check within the last {@code span} saw it. */
    boolean lasts(Counter state, boolean holds, Duration span) {
        Mark mark = before.get(state.key());
        boolean held = mark != null && mark.value() > 0 && mark.settings() == hash(state);
        long since = held ? mark.since() : now;
        if (holds || held) {
            after.put(state.key(), new Mark(hash(state), since, holds ? 1 : 0, List.of()));
        }
        return holds && now - since >= span.toMillis();
    }

    /** The broker did not tell the counter. Its value at the next check must not pass for recent growth. */
    void unread(Counter counter) {
        allRead = false;
        keep(counter);
    }

    /** Carries the counter's mark over to the next check. */
    void keep(Counter counter) {
        if (before.containsKey(counter.key())) {
            after.put(counter.key(), before.get(counter.key()));
        }
    }

    boolean allRead() {
        return allRead;
    }

    /** The marks for the next check. An incomplete sample keeps those that it did not reach, up to {@code most} in all. */
    Map<String, Mark> marks(boolean complete, int most) {
        if (!complete) {
            before.forEach((key, mark) -> {
                if (after.size() < most) {
                    after.putIfAbsent(key, mark);
                }
            });
        }
        return after;
    }

    private static int hash(Counter counter) {
        return counter.settings().toString().hashCode();
    }

    private static long since(JsonNode status) {
        return Facts.time(status.path("counted_since"))
                .map(Instant::toEpochMilli)
                .orElse(0L);
    }
}
