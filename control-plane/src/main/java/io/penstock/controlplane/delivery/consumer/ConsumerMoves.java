package io.penstock.controlplane.delivery.consumer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.streams.stream.Removals;
import io.penstock.protocol.PatternSet;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Moves a consumer, and counts beforehand what the move repeats, skips and removes. */
@ApplicationScoped
class ConsumerMoves {
    private static final int PENDING_PAGE = 1_000;

    /** Enough for a consumer with keys at its bounds of waiting messages and retries. */
    private static final int MAX_PENDING_PAGES = 400;

    private final JetStream jetStream;
    private final StreamScans scans;
    private final Statuses statuses;
    private final Consumers consumers;
    private final ObjectMapper json;

    ConsumerMoves(JetStream jetStream, StreamScans scans, Statuses statuses, Consumers consumers, ObjectMapper json) {
        this.jetStream = jetStream;
        this.scans = scans;
        this.statuses = statuses;
        this.consumers = consumers;
        this.json = json;
    }

    /** What a move does with the messages that the consumer has reached and not finished. */
    private static final class Unfinished {
        long skipped;

        /** Messages from the target on that were never delivered, so their delivery is no repeat. */
        long stillDue;

        /** Messages that the broker counts as undelivered, though they lie behind the consumer's position. */
        long held;

        /** Waiting dead letters before the target, which the consumer keeps. */
        long kept;

        boolean complete;
    }

    ObjectNode move(String account, ConsumerInfo consumer, MoveTarget target) {
        // The broker finds the first unacknowledged message itself, since acks may be under way.
        String seq = target == MoveTarget.Place.FIRST_UNACKNOWLEDGED
                ? null
                : Long.toString(sequence(account, jetStream.stream(account, consumer.stream()), consumer, target));
        return consumers.act(account, consumer.stream(), consumer.name(), new Consumers.Action.Reset(seq));
    }

    ObjectNode preview(String account, ConsumerInfo consumer, MoveTarget target) {
        StreamInfo stream = jetStream.stream(account, consumer.stream());
        long seq = sequence(account, stream, consumer, target);
        long position = consumer.deliveredStreamSeq();
        List<String> filters = consumer.subjects();
        MatchCounter counter = new MatchCounter(scans::readAndCount, account, stream);
        Unfinished unfinished = unfinished(account, consumer, seq);
        long repeated = Math.max(0, counter.count(filters, seq, position) - unfinished.stillDue);
        long passed = counter.count(filters, position + 1, seq - 1);
        boolean exact = unfinished.complete;
        if (startsWithLastPerSubject(consumer)) {
            // This consumer leaves out a subject's older messages until it is moved.
            long ahead = counter.count(filters, position + 1, stream.lastSeq());
            long leftOut = Math.clamp(ahead - consumer.numPending() + unfinished.held, 0, ahead);
            long leftOutBefore = Math.min(leftOut, passed);
            exact &= leftOut == 0 || passed == 0 || passed == ahead;
            repeated += leftOut - leftOutBefore;
            passed -= leftOutBefore;
        }
        long skipped = passed + unfinished.skipped;

        ObjectNode out = json.valueToTree(DryRun.action(
                Map.of("messages", consumer.numPendingText()),
                warnings(stream, target, seq, skipped).toArray(String[]::new)));
        out.putObject("move")
                .put("seq", Long.toString(seq))
                .put("repeated", Long.toString(repeated))
                .put("skipped", Long.toString(skipped))
                .put("exact", exact && counter.isExact());
        return out.set("impact", removal(account, stream, consumer, seq, unfinished.kept));
    }

    /** The stream's info is older than the search by time, so a message that arrives between them is not skipped. */
    private long sequence(String account, StreamInfo stream, ConsumerInfo consumer, MoveTarget target) {
        return switch (target) {
            case MoveTarget.Sequence(long seq) -> seq;
            case MoveTarget.Time(Instant time) ->
                scans.sequenceAt(account, consumer.stream(), time).orElse(stream.lastSeq() + 1);
            case MoveTarget.Place place ->
                switch (place) {
                    case START -> Math.max(1, stream.firstSeq());
                    case END -> stream.lastSeq() + 1;
                    case FIRST_UNACKNOWLEDGED -> ackFloor(consumer) + 1;
                };
        };
    }

    private Unfinished unfinished(String account, ConsumerInfo consumer, long target) {
        Unfinished found = new Unfinished();
        String after = null;
        for (int page = 0; page < MAX_PENDING_PAGES && !found.complete; page++) {
            JsonNode status = statuses.withPending(account, consumer.stream(), consumer.name(), after, PENDING_PAGE);
            status.path("pending").forEach(message -> add(found, message, consumer, target));
            after = status.path("next").asText("");
            found.complete = after.isEmpty();
        }
        return found;
    }

    private static void add(Unfinished found, JsonNode message, ConsumerInfo consumer, long target) {
        long seq = message.path("stream_seq").asLong();
        String subject = message.path("subject").asText("");
        // A message without a subject has left the stream.
        if (subject.isEmpty() || seq > consumer.deliveredStreamSeq()) {
            return;
        }
        boolean held = message.path("deliveries").asInt() == 0;
        found.held += held ? 1 : 0;
        if (message.path("redriven").asBoolean()) {
            // Redriven messages outlast a move.
            return;
        }
        if (seq >= target && covers(consumer, subject)) {
            found.stillDue += held ? 1 : 0;
        } else if (seq < target && message.path("state").asText().equals("awaiting_dead_letter")) {
            found.kept++;
        } else {
            found.skipped++;
        }
    }

    /** An interest stream removes what no consumer needs after the move. Where that is unknown, the count is the most. */
    private ObjectNode removal(String account, StreamInfo stream, ConsumerInfo consumer, long target, long kept) {
        if (!"interest".equals(stream.retention())) {
            return Removals.impact(stream, 0, true);
        }
        List<ConsumerInfo> all = jetStream.consumers(account, consumer.stream()).stream()
                .filter(one -> !one.config().path("direct").asBoolean())
                .toList();
        List<String> filters = consumer.subjects();
        PatternSet own = new PatternSet(filters);
        List<ConsumerInfo> sharing = all.stream()
                .filter(other -> !other.name().equals(consumer.name()))
                .filter(other -> own.overlaps(new PatternSet(other.subjects())))
                .toList();
        long last = sharing.stream()
                .filter(other -> !startsWithLastPerSubject(other)
                        && filters.stream().allMatch(new PatternSet(other.subjects())::covers))
                .mapToLong(ConsumerInfo::deliveredStreamSeq)
                .reduce(Math.min(target - 1, stream.lastSeq()), Math::min);
        MatchCounter counter = new MatchCounter(scans::readAndCount, account, stream);
        long removed = counter.count(filters, 1, last);
        boolean exact = removed == 0 || (kept == 0 && sharing.stream().allMatch(other -> isDoneUpTo(other, last)));
        if (stream.wasPromoted() || stream.wasRestored()) {
            // Such a stream may hold messages for consumers that it did not inherit.
            List<String> wanted = all.stream()
                    .flatMap(one -> one.subjects().stream())
                    .distinct()
                    .toList();
            removed += Math.max(0, stream.messages() - counter.count(wanted, 1, stream.lastSeq()));
            exact &= removed == 0 || !stream.wasRestored();
        }
        return Removals.impact(stream, removed, exact && counter.isExact());
    }

    /** A consumer with {@code max_deliver} may still hold messages below its ack floor that it gave up. */
    private static boolean isDoneUpTo(ConsumerInfo consumer, long seq) {
        return consumer.config().path("max_deliver").asLong() <= 0
                && (consumer.unprocessed() == 0 || ackFloor(consumer) >= seq);
    }

    private static List<String> warnings(StreamInfo stream, MoveTarget target, long seq, long skipped) {
        List<String> warnings = new ArrayList<>();
        boolean queue = "workqueue".equals(stream.retention());
        boolean byTime = target instanceof MoveTarget.Time;
        if (seq > stream.lastSeq() + 1) {
            warnings.add(
                    "The stream ends at " + stream.lastSeq() + ". New messages before " + seq + " are skipped too.");
        } else if (byTime && seq > stream.lastSeq()) {
            warnings.add("No stored message is that new. The consumer goes on with the next one that arrives.");
        }
        if (queue || "interest".equals(stream.retention())) {
            if (byTime || target == MoveTarget.Place.START) {
                warnings.add("This stream removes messages once they are acknowledged, so those cannot be repeated.");
            }
        } else if (byTime && seq > 1 && seq == stream.firstSeq() && stream.messages() > 0) {
            warnings.add("The consumer goes on at the oldest stored message. Earlier ones have left the stream.");
        }
        if (queue && skipped > 0) {
            warnings.add("Skipped messages stay in this work queue until you move back or purge them.");
        }
        return warnings;
    }

    private static boolean covers(ConsumerInfo consumer, String pattern) {
        return consumer.subjects().stream().anyMatch(filter -> SubjectPatterns.isWithin(pattern, filter));
    }

    private static boolean startsWithLastPerSubject(ConsumerInfo consumer) {
        return consumer.config().path("deliver_policy").asText().equals("last_per_subject");
    }

    private static long ackFloor(ConsumerInfo consumer) {
        return consumer.json().at("/ack_floor/stream_seq").asLong();
    }
}
