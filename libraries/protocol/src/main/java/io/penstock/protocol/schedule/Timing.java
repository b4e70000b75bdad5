package io.penstock.protocol.schedule;

import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;

/** When a schedule fires: the value of {@code Nats-Schedule}. Times are nanoseconds since the epoch. */
public sealed interface Timing {
    /** No further firing. */
    long NEVER = Long.MAX_VALUE;

    long SECOND = 1_000_000_000L;

    /** The firing that follows a time, which is that of the schedule's message or of a firing. */
    long after(long time, ZoneId zone);

    default boolean repeats() {
        return true;
    }

    /** Null when the text is no pattern, or one that takes no time zone and has one. */
    static Timing parse(String text, boolean zoned) {
        try {
            if (text.startsWith("@at ")) {
                long time = GoTime.nanos(GoTime.parseRequested(text.substring(4)));
                return zoned ? null : new Once(Math.clamp(time, 1, NEVER - 1));
            }
            if (text.startsWith("@every ")) {
                long interval = GoTime.parseDuration(Subjects.toUtf8(text.substring(7)));
                return zoned || interval < SECOND ? null : new Every(Math.min(interval, GoTime.LONGEST_WAIT));
            }
            return new Calendar(Cron.parse(text));
        } catch (IllegalArgumentException | DateTimeException e) {
            return null;
        }
    }

    /** {@code @at}. */
    record Once(long time) implements Timing {
        @Override
        public long after(long ignored, ZoneId zone) {
            return time;
        }

        @Override
        public boolean repeats() {
            return false;
        }
    }

    /** {@code @every}, counted from the nearest whole second. */
    record Every(long interval) implements Timing {
        @Override
        public long after(long time, ZoneId zone) {
            return time > NEVER - interval - SECOND ? NEVER : (time + SECOND / 2) / SECOND * SECOND + interval;
        }
    }

    /** A cron pattern or its predefined name. */
    record Calendar(Cron cron) implements Timing {
        @Override
        public long after(long time, ZoneId zone) {
            Instant next = cron.next(GoTime.instant(time), zone);
            return next == null ? NEVER : GoTime.nanos(next);
        }
    }
}
