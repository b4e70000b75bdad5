package io.penstock.billing.metering;

import io.penstock.billing.usage.Usage;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BiConsumer;

/** Divides the usage of an interval among hours in proportion to time. The parts add up to the whole exactly. */
final class HourlySpread {
    private HourlySpread() {}

    /**
     * @param cuts further instants at which to divide, in ascending order
     * @param parts gets the start and the usage of each part; an empty interval is one part
     */
    static void spread(Instant from, Instant to, Usage usage, List<Instant> cuts, BiConsumer<Instant, Usage> parts) {
        long length = Duration.between(from, to).toNanos();
        Instant start = from;
        do {
            Instant end = endOfPart(start, to, cuts);
            Usage part = usage.share(
                    Duration.between(from, start).toNanos(),
                    Duration.between(from, end).toNanos(),
                    length);
            if (!part.isEmpty()) {
                parts.accept(start, part);
            }
            start = end;
        } while (start.isBefore(to));
    }

    private static Instant endOfPart(Instant start, Instant to, List<Instant> cuts) {
        Instant nextHour = start.truncatedTo(ChronoUnit.HOURS).plus(1, ChronoUnit.HOURS);
        Instant end = nextHour.isBefore(to) ? nextHour : to;
        for (Instant cut : cuts) {
            if (cut.isAfter(start) && cut.isBefore(end)) {
                return cut;
            }
        }
        return end;
    }
}
