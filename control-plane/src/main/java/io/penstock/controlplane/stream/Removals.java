package io.penstock.controlplane.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.broker.JetStream;
import io.penstock.controlplane.stream.StreamAccess.Found;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;

/**
 * Counts the stored messages that a new configuration removes. It reads counters and a few messages of the broker, never the whole
 * stream. Where it cannot count it estimates, and an estimate is 0 only when nothing goes.
 */
@ApplicationScoped
class Removals {
    /** The most subjects, or sequences of deleted messages, that are fetched for a count. */
    private static final int MOST_FETCHED = 100_000;

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JetStream jetStream;
    private final Clock clock;

    Removals(JetStream jetStream, Clock clock) {
        this.jetStream = jetStream;
        this.clock = clock;
    }

    private record Count(long messages, boolean exact) {
        static final Count NONE = new Count(0, true);

        /** For two rules that both remove from the start of the stream. */
        Count longer(Count other) {
            return new Count(Math.max(messages, other.messages), exact && other.exact);
        }

        /** For two rules that may or may not remove the same messages. */
        Count beside(Count other) {
            Count longer = longer(other);
            return new Count(longer.messages, longer.exact && (messages == 0 || other.messages == 0));
        }
    }

    /** The `impact` of a dry run. */
    ObjectNode impact(Found stream, JsonNode next) {
        long messages = stream.info().at("/state/messages").asLong();
        long bytes = stream.info().at("/state/bytes").asLong();
        boolean unchanged = next.equals(stream.info().path("config"));
        Count count = messages == 0 || unchanged ? Count.NONE : count(stream, next, messages, bytes);
        long removed = Math.min(messages, count.messages());
        ObjectNode impact = NODES.objectNode();
        impact.putObject("removes")
                .put("messages", Long.toString(removed))
                .put("bytes", removed == messages ? bytes : Math.round((double) bytes * removed / messages))
                .put("exact", count.exact());
        return impact;
    }

    private Count count(Found stream, JsonNode next, long messages, long bytes) {
        Count unwanted = withoutInterest(stream, next, messages);
        if (unwanted.exact() && unwanted.messages() == messages) {
            return unwanted;
        }
        Count perSubject = overSubjectLimit(stream, next, messages);
        Count overLimits = Count.NONE;
        // With `discard: new` the broker refuses new messages and keeps those that it has.
        if (!"new".equals(next.path("discard").asText())) {
            overLimits = overCount(next, messages).longer(overSize(next, messages, bytes));
        }
        Count tooOld = tooOld(stream, next, messages);
        // The limits of the whole stream remove only what the limit per subject leaves above them.
        Count limited = perSubject.longer(overLimits);
        return (perSubject.messages() == 0 ? limited.longer(tooOld) : limited.beside(tooOld)).beside(unwanted);
    }

    private static Count overCount(JsonNode next, long messages) {
        long limit = next.path("max_msgs").asLong();
        return limit > 0 && messages > limit ? new Count(messages - limit, true) : Count.NONE;
    }

    private static Count overSize(JsonNode next, long messages, long bytes) {
        long limit = next.path("max_bytes").asLong();
        if (limit <= 0 || bytes <= limit) {
            return Count.NONE;
        }
        return new Count((long) Math.ceil((double) (bytes - limit) * messages / bytes), false);
    }

    private Count overSubjectLimit(Found stream, JsonNode next, long messages) {
        long limit = next.path("max_msgs_per_subject").asLong();
        if (!isLower(limit, stream.info().at("/config/max_msgs_per_subject").asLong())) {
            return Count.NONE;
        }
        long subjects = stream.info().at("/state/num_subjects").asLong();
        if (subjects > MOST_FETCHED) {
            // The most that can go: every subject has one message, and one subject has all the others.
            long most = Math.max(0, messages - subjects - (limit - 1));
            return new Count(most, limit == 1 || most == 0);
        }
        long over = jetStream.subjects(stream.account(), stream.name(), ">").values().stream()
                .mapToLong(held -> Math.max(0, held - limit))
                .sum();
        return new Count(over, true);
    }

    private Count tooOld(Found stream, JsonNode next, long messages) {
        long age = next.path("max_age").asLong();
        if (!isLower(age, stream.info().at("/config/max_age").asLong())) {
            return Count.NONE;
        }
        Instant horizon = clock.instant().minusNanos(age);
        if (horizon.isBefore(Instant.EPOCH)) {
            return Count.NONE;
        }
        ObjectNode query = NODES.objectNode().put("start_time", horizon.toString());
        Count old = jetStream
                .message(stream.account(), stream.name(), query)
                .map(kept -> before(stream, kept.path("seq").asLong()))
                .orElse(new Count(messages, true));
        // A message with `Nats-TTL: never` outlives the age limit.
        boolean exceptions = old.messages() > 0 && next.path("allow_msg_ttl").asBoolean();
        return new Count(old.messages(), old.exact() && !exceptions);
    }

    private Count before(Found stream, long sequence) {
        JsonNode state = stream.info().path("state");
        long span = sequence - state.path("first_seq").asLong();
        long deleted = state.path("num_deleted").asLong();
        if (span <= 0 || deleted == 0) {
            return new Count(Math.max(0, span), true);
        }
        if (deleted > MOST_FETCHED) {
            long messages = state.path("messages").asLong();
            return new Count((long) Math.ceil((double) span * messages / (messages + deleted)), false);
        }
        ObjectNode query = NODES.objectNode().put("deleted_details", true);
        JsonNode detailed =
                jetStream.stream(stream.account(), stream.name(), query).path("state");
        return new Count(Purges.before(detailed, sequence), true);
    }

    /** A stream that changes to interest retention loses what no consumer still has to get or acknowledge. */
    private Count withoutInterest(Found stream, JsonNode next, long messages) {
        if (!"interest".equals(next.path("retention").asText())
                || "interest".equals(stream.info().at("/config/retention").asText())) {
            return Count.NONE;
        }
        List<Long> wanted = jetStream.consumers(stream.account(), stream.name()).stream()
                .map(info -> info.path("num_pending").asLong()
                        + info.path("num_ack_pending").asLong())
                .filter(count -> count > 0)
                .toList();
        long most = Math.max(0, messages - wanted.stream().max(Long::compare).orElse(0L));
        return new Count(most, wanted.size() <= 1 || most == 0);
    }

    /** 0 and -1 are no limit. */
    private static boolean isLower(long limit, long before) {
        return limit > 0 && (before <= 0 || limit < before);
    }
}
