package io.penstock.jetstream.consumer;

import io.penstock.jetstream.consumer.ack.AckCounts;
import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.consumer.delivery.Delivery;
import io.penstock.jetstream.consumer.delivery.Room;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.protocol.PatternSet;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.ConsumerStatus;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.WorkerSettings;
import io.penstock.storage.StreamState;
import java.util.ArrayList;
import java.util.List;

/**
 * Says why a consumer does not advance, and what it waits for. Valid within one turn.
 *
 * @param undelivered how many messages are yet to be delivered for the first time; -1 when that is not known
 * @param usedUntil until when a client used the consumer, by the steady clock
 */
record Diagnosis(
        ConsumerContext context,
        ProgressWriter progress,
        AckProcessor acks,
        Delivery delivery,
        long undelivered,
        long usedUntil) {
    /** A worker that has messages in flight is taken to be at work for so long after its last request or ack. */
    private static final long WORKING_NANOS = 5_000_000_000L;

    private static final int FILTERS_SHOWN = 32;

    /** @param reason empty when the consumer is not stalled */
    record Stall(String reason, String detail) {}

    /** See {@link LedConsumers#status}. */
    ConsumerStatus status(ConsumerLeader consumer, ConsumerCounts counts, long after, int limit) {
        ConsumerState live = consumer.live();
        boolean hasLetters = live.deadLetters() != null || live.features().hasDeadLetters();
        ConsumerStatus.DeadLetters letters = hasLetters ? consumer.deadLetters().letterStatus() : null;
        Stall stall = stall(letters);
        List<ConsumerStatus.Pending> page = new ArrayList<>();
        PendingSet.Entry entry = live.pending().from(after + 1);
        long last = after;
        for (; entry != null && page.size() < limit; entry = entry.next()) {
            page.add(pending(entry));
            last = entry.streamSequence();
        }
        AckCounts counted = counts.shown(consumer.name());
        return new ConsumerStatus(
                context.streamName(),
                consumer.name(),
                stall.reason(),
                stall.detail(),
                counted.acks(),
                counted.naks(),
                counted.terms(),
                counted.redeliveries(),
                GoTime.instant(counts.since(live)),
                counted.latency(),
                counted.publishToAck(),
                letters,
                hasLetters ? consumer.deadLetters().redriveStatus() : null,
                progress.features().keyToken() > 0 ? acks.order().busiest() : null,
                page,
                entry == null || limit == 0 ? null : Long.toString(last));
    }

    /** @param letters null without dead letters */
    private Stall stall(ConsumerStatus.DeadLetters letters) {
        ConsumerState live = progress.live();
        ConsumerConfig config = live.config();
        long deliverable = Math.max(0, undelivered) + live.pending().queued();
        if (letters != null && letters.error() != null) {
            return new Stall(
                    "dead_letter_refused",
                    count(letters.waiting(), "dead letter") + " can not be stored: " + letters.error());
        }
        if (context.pauseRemaining(config) > 0) {
            return new Stall("paused", "paused until " + GoTime.format(config.pauseUntil()));
        }
        if (delivery.room().windowFull()
                && (live.pending().queued() == 0 || delivery.room().workersFull())) {
            return new Stall("ack_window_full", fullWindow(live));
        }
        if (deliverable > 0 && delivery.waitsForRate()) {
            return new Stall(
                    "rate_limited",
                    count(deliverable, "message") + " to deliver, and " + WorkerSettings.RATE_KEY + " is "
                            + config.metadata().get(WorkerSettings.RATE_KEY).strip());
        }
        if (deliverable > 0 && unattended()) {
            String who = config.deliverSubject().isEmpty()
                    ? "no pull request waits"
                    : "nobody subscribes to " + config.deliverSubject();
            return new Stall("nobody_pulling", count(deliverable, "message") + " to deliver, but " + who);
        }
        if ((undelivered != 0 || deliverable > 0) && delivery.waitsForArchive()) {
            return new Stall("archive_unavailable", "the next message is in the archive, which can not be read");
        }
        ApiError noMemory = undelivered > 0 ? delivery.room().pendingRefusal() : null;
        if (noMemory != null) {
            return new Stall(
                    "ack_window_full",
                    count(live.ackPending(), "message") + " not acknowledged, and " + noMemory.description());
        }
        Room.Bound bound =
                undelivered > live.pending().waiting() ? delivery.room().waitingBound(1) : Room.Bound.NONE;
        if (bound != Room.Bound.NONE) {
            return new Stall(
                    "keys_blocked",
                    count(live.pending().waiting(), "message")
                            + " wait for earlier ones of their keys, and no more can be passed over" + cause(bound));
        }
        if (undelivered == 0 && matchesNothing()) {
            List<String> all = live.filter().patterns();
            String filter = Subjects.toUtf8(String.join(", ", all.subList(0, Math.min(all.size(), FILTERS_SHOWN))))
                    + (all.size() > FILTERS_SHOWN ? " or " + (all.size() - FILTERS_SHOWN) + " more" : "");
            return new Stall(
                    "filter_matches_nothing", "no subject of stream " + context.streamName() + " matches " + filter);
        }
        return new Stall("", "");
    }

    private String fullWindow(ConsumerState live) {
        int window = context.ackWindow(live.config());
        String full = count(live.ackPending(), "message") + " not acknowledged, and "
                + (window < live.config().maxAckPending() ? "the account's " : "") + "max_ack_pending is " + window;
        Room.Bound bound = delivery.room().retryBound();
        return bound == Room.Bound.NONE
                ? full
                : full + "; " + delivery.room().retrying() + " of them wait for a retry, and no more can"
                        + cause(bound);
    }

    private static String cause(Room.Bound bound) {
        return switch (bound) {
            case NONE, COUNT -> "";
            case ACCOUNT_MEMORY -> ", because the account is near its share of the server's memory";
            case STREAM_STATE -> ", because the stream's consumers and message ids take much memory";
        };
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    private boolean unattended() {
        if (delivery.pushBound() || delivery.numWaiting() > 0) {
            return false;
        }
        boolean working =
                progress.live().ackPending() > progress.live().pending().queued()
                        && usedUntil > context.loop().steady() - WORKING_NANOS;
        return !working || !progress.live().config().deliverSubject().isEmpty();
    }

    /** The filter can match nothing that the stream takes, or the consumer has passed all messages without a match. */
    private boolean matchesNothing() {
        ConsumerState live = progress.live();
        StreamConfig stream = context.machine().config();
        if (live.filter().isAll() || !live.pending().isEmpty()) {
            return false;
        }
        StreamState state = context.store().state();
        if (live.deliveredConsumer() == 0 && state.messages() > 0 && live.startSequence() <= state.firstSequence()) {
            return true;
        }
        boolean onlyOwn = stream.subjectTransform() == null
                && stream.sources().isEmpty()
                && !stream.subjects().isEmpty();
        return onlyOwn
                && !live.filter()
                        .asSet()
                        .overlaps(new PatternSet(stream.subjects().stream()
                                .map(Subjects::fromUtf8)
                                .toList()));
    }

    private ConsumerStatus.Pending pending(PendingSet.Entry entry) {
        RedrivenMessage redriven = progress.live().redriven(entry.streamSequence());
        String subject = redriven == null ? context.store().subjectOf(entry.streamSequence()) : redriven.subject();
        long age = context.loop().steady() - acks.deliveredAt(entry);
        return new ConsumerStatus.Pending(
                progress.live().shownSequence(entry.streamSequence()),
                entry.consumerSequence(),
                subject == null ? "" : Subjects.toUtf8(subject),
                entry.deliveries(),
                entry.waiting() ? null : GoTime.instant(context.loop().now() - Math.max(0, age)),
                stateOf(entry),
                redriven != null);
    }

    private String stateOf(PendingSet.Entry entry) {
        if (entry.dead()) {
            return "awaiting_dead_letter";
        }
        if (entry.waiting()) {
            return acks.order().isBlocked(entry.streamSequence()) ? "awaiting_key" : "awaiting_delivery";
        }
        if (entry.queued() && acks.order() != null && acks.order().isBlocked(entry.streamSequence())) {
            return "awaiting_key";
        }
        return acks.isReturned(entry) ? "awaiting_redelivery" : "in_flight";
    }
}
