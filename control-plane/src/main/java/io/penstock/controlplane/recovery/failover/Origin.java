package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Durations;
import jakarta.annotation.Nullable;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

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

        @Nullable
        @Doc(
                value =
                        "For a failover mirror: how old the state is that a promotion gives or gave. Null when that is not known, and after a promotion that got the origin's final state.",
                format = "duration-go")
        String stateAge,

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
        long lag = after(copied(mirror), origin);
        String warning = lag == 0
                ? null
                : "The mirror is " + messages(lag) + " behind " + name
                        + ". The origin stops taking messages first, and the mirror gets 2 s to catch up."
                        + " If it does not, the promotion is aborted, unless planned is false.";
        if (mirror.failoverError().isPresent()) {
            warning = "The mirror reports: " + mirror.failoverError().get() + "."
                    + (warning == null ? "" : " " + warning);
        }
        return of(name, origin.region().orElse(null), State.REACHABLE, lag, mirror, warning);
    }

    static Origin unreachable(String name, StreamInfo mirror) {
        return unreachable(name, mirror, mirror.json().at("/mirror/lag").asLong());
    }

    private static Origin unreachable(String name, StreamInfo mirror, long lag) {
        String known = lag == 0 ? "" : " At the last contact the mirror was " + messages(lag) + " behind.";
        return of(
                name,
                null,
                State.UNREACHABLE,
                lag,
                mirror,
                name + " cannot be reached and may hold acknowledged messages after sequence " + copied(mirror) + "."
                        + known
                        + ageInWords(mirror)
                        + (mirror.failover().isObject()
                                        || FailoverMetadata.skipped(mirror.config())
                                                .isPresent()
                                ? " Later messages are not copied, and the promoted stream skips their sequence numbers. If "
                                : " They are not copied later, and the promoted stream may use their sequence numbers again. If ")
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

    /**
     * What is left to say once the mirror is promoted.
     *
     * @param origin null when it does not answer
     */
    Origin afterPromotion(StreamInfo promoted, StreamInfo origin) {
        boolean exact = !promoted.formerNames().isEmpty()
                && FailoverMetadata.skipped(promoted.config()).isEmpty();
        if (origin == null && !exact) {
            Origin lost = unreachable(name, promoted, Long.parseLong(lag));
            return new Origin(
                    name,
                    null,
                    lost.state,
                    lag,
                    lost.mirrorLastSeq,
                    lastContact,
                    lost.stateAge == null ? stateAge : lost.stateAge,
                    lost.warning);
        }
        long copiedUpTo = copied(promoted);
        long left = origin == null ? 0 : after(copiedUpTo, origin);
        String kept = left == 0
                ? ""
                : name + " keeps " + messages(left) + " after sequence " + copiedUpTo
                        + " that the mirror had not copied.";
        String said = FailoverMetadata.skipped(promoted.config()).isEmpty()
                ? kept
                : (kept + " The mirror did not get all of the origin's final state." + ageInWords(promoted)).strip();
        return new Origin(
                name,
                region,
                State.REACHABLE,
                Long.toString(left),
                Long.toString(copiedUpTo),
                lastContact,
                age(promoted).orElse(null),
                said.isEmpty() ? null : said);
    }

    /** The most messages that the origin can have after a sequence. */
    private static long after(long sequence, StreamInfo origin) {
        long used = origin.lastSeq()
                - sequence
                - FailoverMetadata.skippedBetween(origin.config(), sequence + 1, origin.lastSeq());
        return Math.max(0, Math.min(used, origin.state().path("messages").asLong(used)));
    }

    private static Optional<String> age(StreamInfo mirror) {
        return mirror.failoverAge()
                .or(() -> FailoverMetadata.promotedStateAt(mirror.config()).flatMap(mirror::since))
                .map(age -> Durations.format(age.toNanos()));
    }

    private static String ageInWords(StreamInfo mirror) {
        boolean failover = mirror.failover().isObject() || !mirror.formerNames().isEmpty();
        String partial = " The copy may lack consumers or earlier messages, or end inside an atomic batch.";
        return age(mirror)
                        .map(age -> " The copied state is " + age + " old, so jobs finished since then run again.")
                        .orElse(failover ? partial : "")
                + keptInWords(mirror);
    }

    private static String keptInWords(StreamInfo mirror) {
        long kept = mirror.failover().path("kept_messages").asLong(FailoverMetadata.keptMessages(mirror.config()));
        if (kept == 0) {
            return "";
        }
        String said = " The mirror was waiting for other mirrors and also keeps " + messages(kept)
                + " from after that state, so a job can be in two streams.";
        if (mirror.failover().isObject()) {
            return said + " A promotion raises max_msgs or max_bytes if they need the room.";
        }
        List<String> raised = FailoverMetadata.raisedLimits(mirror.config());
        return raised.isEmpty()
                ? said
                : said + " The promotion raised " + String.join(" and ", raised) + " to make room.";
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
                age(mirror).orElse(null),
                warning);
    }

    private static long copied(StreamInfo mirror) {
        return FailoverMetadata.skipped(mirror.config())
                .map(skipped -> skipped.first() - 1)
                .orElse(
                        mirror.failover().path("takes_cuts").asBoolean()
                                ? mirror.failover().path("last_seq").asLong()
                                : mirror.lastSeq());
    }

    private static String messages(long count) {
        return count + (count == 1 ? " message" : " messages");
    }
}
