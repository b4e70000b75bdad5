package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Durations;
import jakarta.annotation.Nullable;
import java.util.Locale;

/**
 * How a mirror stands to its origin, as in the API document. Pure.
 *
 * @param region null unless the origin answers
 * @param lag messages that the mirror lacks; only a lower bound unless the origin answers
 * @param lastContact how long ago the mirror last heard of the origin; null if it has not since its node started
 * @param warning what a promotion now leaves behind; null for nothing
 */
@Schema(name = "MirrorOrigin")
record Origin(
        String name,
        @Nullable @Doc("Null unless it is reachable.") String region,
        State state,

        @Doc(
                value = "Messages that the mirror lacks. For an unreachable origin it is what was known at the "
                        + "last contact, and may be more.",
                pattern = "^[0-9]+$")
        String lag,

        @Doc(value = "The last sequence that the mirror has copied.", pattern = "^[0-9]+$")
        String mirrorLastSeq,

        @Nullable @Doc(value = "How long ago the mirror last heard of the origin.", format = "duration-go")
        String lastContact,

        @Nullable @Doc("What stays behind in the origin, in words; null for nothing.")
        String warning) {
    enum State {
        REACHABLE,
        UNREACHABLE,
        DELETED;

        @JsonValue
        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static Origin reachable(String name, StreamInfo mirror, StreamInfo origin) {
        long lag = Math.max(0, origin.lastSeq() - mirror.lastSeq());
        String warning = lag == 0
                ? null
                : "The mirror is " + messages(lag) + " behind " + name
                        + ". The origin stops taking messages first, and the mirror gets 2 s to catch up."
                        + " What it has not copied by then stays in " + name + " only.";
        return of(name, origin.region().orElse(null), State.REACHABLE, lag, mirror, warning);
    }

    static Origin unreachable(String name, StreamInfo mirror) {
        long lag = mirror.json().at("/mirror/lag").asLong();
        String known = lag == 0 ? "" : " At the last contact the mirror was " + messages(lag) + " behind.";
        return of(
                name,
                null,
                State.UNREACHABLE,
                lag,
                mirror,
                name + " cannot be reached and may hold acknowledged messages after sequence " + copied(mirror) + "."
                        + known
                        + " They are not copied later, and the promoted stream may use their sequence numbers again. If "
                        + name
                        + " is only cut off, it takes messages from clients in its region until the regions are joined."
                        + " It keeps them all, so you can read them there when it is back.");
    }

    static Origin deleted(String name, StreamInfo mirror) {
        return of(
                name,
                null,
                State.DELETED,
                0,
                mirror,
                name + " no longer exists. The promoted stream has what the mirror had copied.");
    }

    /** What is left to say once the mirror is promoted. */
    Origin afterPromotion(StreamInfo promoted, StreamInfo origin) {
        long copiedUpTo = Math.max(Long.parseLong(mirrorLastSeq), copied(promoted));
        long left = Math.max(0, origin.lastSeq() - copiedUpTo);
        return new Origin(
                name,
                region,
                state,
                Long.toString(left),
                Long.toString(copiedUpTo),
                lastContact,
                left == 0
                        ? null
                        : name + " keeps " + messages(left) + " after sequence " + copiedUpTo
                                + " that the mirror had not copied.");
    }

    private static Origin of(String name, String region, State state, long lag, StreamInfo mirror, String warning) {
        long active = mirror.json().at("/mirror/active").asLong(-1);
        return new Origin(
                name,
                region,
                state,
                Long.toString(lag),
                Long.toString(copied(mirror)),
                active < 0 ? null : Durations.format(active),
                warning);
    }

    private static long copied(StreamInfo mirror) {
        return FailoverMetadata.skipped(mirror.config())
                .map(skipped -> skipped.first() - 1)
                .orElse(mirror.lastSeq());
    }

    private static String messages(long count) {
        return count + (count == 1 ? " message" : " messages");
    }
}
