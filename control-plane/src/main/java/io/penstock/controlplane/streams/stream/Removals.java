package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.protocol.PatternSet;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * Counts the stored messages that a new configuration removes. It reads counters and a few messages of the broker, never the whole
 * stream. Where it cannot count it estimates, and an estimate is 0 only when nothing goes.
 */
@ApplicationScoped
public class Removals {
    /** The most subjects, or sequences of deleted messages, that are fetched for a count. */
    private static final int MOST_FETCHED = 100_000;

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final Clock clock;

    Removals(JetStream jetStream, StreamSubjects subjects, Clock clock) {
        this.subjects = subjects;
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

    /** The `impact` of the dry run of a stream's update. */
    ObjectNode impact(Found stream, StreamInfo next) {
        long messages = stream.info().messages();
        boolean nothing = messages == 0 || next.config().equals(stream.info().config());
        return impact(stream.info(), nothing ? Count.NONE : count(stream, next, messages));
    }

    /** The `impact` of deleting a consumer: an interest stream loses what only this consumer still needs. */
    public ObjectNode ofConsumerDeletion(String account, ConsumerInfo consumer) {
        return ofConsumer(account, consumer, List.of());
    }

    /** The `impact` of a consumer's new configuration: an interest stream loses what its filter no longer matches. */
    public ObjectNode ofConsumerUpdate(String account, ConsumerInfo consumer, ConsumerInfo next) {
        List<String> filters = next.subjects();
        boolean narrower = !consumer.subjects().stream().allMatch(new PatternSet(filters)::covers);
        return narrower ? ofConsumer(account, consumer, filters) : impact(StreamInfo.NONE, Count.NONE);
    }

    private ObjectNode ofConsumer(String account, ConsumerInfo consumer, List<String> filters) {
        String stream = consumer.stream();
        StreamInfo info = jetStream.stream(account, stream);
        if (!"interest".equals(info.retention())) {
            return impact(info, Count.NONE);
        }
        long messages = info.messages();
        List<Long> others = jetStream.consumers(account, stream).stream()
                .filter(other -> !other.name().equals(consumer.name()))
                .map(ConsumerInfo::unprocessed)
                .filter(count -> count > 0)
                .toList();
        long unneeded =
                Math.max(0, messages - others.stream().max(Long::compare).orElse(0L));
        if (filters.isEmpty()) {
            long most = Math.min(unneeded, others.isEmpty() ? messages : consumer.unprocessed());
            return impact(info, new Count(most, (others.size() <= 1 && !info.wasRestored()) || most == 0));
        }
        OptionalLong unmatched =
                info.numSubjects() <= MOST_FETCHED ? unmatched(account, stream, filters) : OptionalLong.empty();
        long most = Math.min(unmatched.orElse(messages), Math.min(unneeded, consumer.unprocessed()));
        return impact(
                info, new Count(most, (unmatched.isPresent() && others.isEmpty() && !info.wasRestored()) || most == 0));
    }

    private OptionalLong unmatched(String account, String stream, List<String> filters) {
        PatternSet kept = new PatternSet(filters);
        return subjects.sum(
                new StreamSubjects.Query(account, stream, ">"), held -> kept.covers(held.name()) ? 0 : held.messages());
    }

    /** The `impact` of removing so many of a stream's messages. */
    public static ObjectNode impact(StreamInfo info, long messages, boolean exact) {
        return impact(info, new Count(messages, exact));
    }

    private static ObjectNode impact(StreamInfo info, Count count) {
        long messages = info.messages();
        long bytes = info.bytes();
        long removed = Math.min(messages, count.messages());
        ObjectNode impact = NODES.objectNode();
        impact.putObject("removes")
                .put("messages", Long.toString(removed))
                .put("bytes", removed == messages ? bytes : Math.round((double) bytes * removed / messages))
                .put("exact", count.exact());
        return impact;
    }

    private Count count(Found stream, StreamInfo next, long messages) {
        Count unwanted = withoutInterest(stream, next, messages);
        if (unwanted.exact() && unwanted.messages() == messages) {
            return unwanted;
        }
        Count perSubject = overSubjectLimit(stream, next, messages);
        Count overLimits = Count.NONE;
        // With `discard: new` the broker refuses new messages and keeps those that it has.
        if (!next.discardsNew()) {
            overLimits = overCount(next, messages)
                    .longer(overSize(next, messages, stream.info().bytes()));
        }
        Count tooOld = tooOld(stream, next, messages);
        // The limits of the whole stream remove only what the limit per subject leaves above them.
        Count limited = perSubject.longer(overLimits);
        return (perSubject.messages() == 0 ? limited.longer(tooOld) : limited.beside(tooOld)).beside(unwanted);
    }

    private static Count overCount(StreamInfo next, long messages) {
        long limit = next.maxMsgs();
        return limit > 0 && messages > limit ? new Count(messages - limit, true) : Count.NONE;
    }

    private static Count overSize(StreamInfo next, long messages, long bytes) {
        long limit = next.maxBytes();
        if (limit <= 0 || bytes <= limit) {
            return Count.NONE;
        }
        return new Count((long) Math.ceil((double) (bytes - limit) * messages / bytes), false);
    }

    private Count overSubjectLimit(Found stream, StreamInfo next, long messages) {
        long limit = next.maxMsgsPerSubject();
        if (!isLower(limit, stream.info().maxMsgsPerSubject())) {
            return Count.NONE;
        }
        long count = stream.info().numSubjects();
        OptionalLong over = count > MOST_FETCHED
                ? OptionalLong.empty()
                : subjects.sum(
                        new StreamSubjects.Query(stream.account(), stream.name(), ">"),
                        held -> Math.max(0, held.messages() - limit));
        if (over.isEmpty()) {
            // The most that can go: every subject has one message, and one subject has all the others.
            long most = Math.max(0, messages - count - (limit - 1));
            return new Count(most, limit == 1 || most == 0);
        }
        return new Count(over.getAsLong(), true);
    }

    private Count tooOld(Found stream, StreamInfo next, long messages) {
        long age = next.maxAgeNanos();
        if (!isLower(age, stream.info().maxAgeNanos())) {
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
        boolean exceptions =
                old.messages() > 0 && next.config().path("allow_msg_ttl").asBoolean();
        return new Count(old.messages(), old.exact() && !exceptions);
    }

    private Count before(Found stream, long sequence) {
        long span = stream.info().usedBelow(sequence);
        long deleted = stream.info().state().path("num_deleted").asLong();
        if (span <= 0 || deleted == 0) {
            return new Count(Math.max(0, span), true);
        }
        if (deleted > MOST_FETCHED) {
            long messages = stream.info().messages();
            return new Count((long) Math.ceil((double) span * messages / (messages + deleted)), false);
        }
        ObjectNode query = NODES.objectNode().put("deleted_details", true);
        return new Count(Purges.before(jetStream.stream(stream.account(), stream.name(), query), sequence), true);
    }

    /** A stream that changes to interest retention loses what no consumer still has to get or acknowledge. */
    private Count withoutInterest(Found stream, StreamInfo next, long messages) {
        if (!"interest".equals(next.retention())
                || "interest".equals(stream.info().retention())) {
            return Count.NONE;
        }
        List<Long> wanted = jetStream.consumers(stream.account(), stream.name()).stream()
                .map(ConsumerInfo::unprocessed)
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
