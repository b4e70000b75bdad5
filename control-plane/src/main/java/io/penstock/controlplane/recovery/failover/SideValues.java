package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.FirstStored;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Publishes a side stream's messages where a later message replaces an earlier one of its subject. Each is stored only if
 * the live stream has not changed that subject since the promotion, so a repeated attempt stores nothing either.
 */
final class SideValues {
    private static final String TTL = "Nats-TTL";
    private static final String ROLLUP = "Nats-Rollup";

    private final JetStream jetStream;
    private final Found live;
    private final StreamInfo side;
    private final Instant now;
    private final Consumer<Messaging.Outgoing> store;

    SideValues(JetStream jetStream, Found live, StreamInfo side, Instant now, Consumer<Messaging.Outgoing> store) {
        this.jetStream = jetStream;
        this.live = live;
        this.side = side;
        this.now = now;
        this.store = store;
    }

    static boolean keepsLastValues(StreamInfo stream) {
        return StreamKind.of(stream.name()) != StreamKind.STREAM
                || (stream.maxMsgsPerSubject() > 0
                        && !stream.config().path("discard_new_per_subject").asBoolean());
    }

    /** Returns once the message is stored, replaced or expired. Throws 422 for one that must stay. */
    void publish(RawMessage message) {
        Optional<RawMessage> held = held(message.subject());
        if (follows(message, held)) {
            storeAfter(message, held);
        } else if (StreamKind.of(live.name()) == StreamKind.STREAM
                && live.info().maxMsgsPerSubject() > 1
                && firstStored(held.orElseThrow()).sequence() != message.seq()) {
            throw SideForm.refused(live.name() + " has later messages on its subject, which it would push out.");
        }
    }

    /** The live stream's last message of a subject. */
    Optional<RawMessage> held(String subject) {
        return jetStream.lastMessage(live.account(), live.name(), subject).map(RawMessage::of);
    }

    /**
     * Whether the message was written after the held one. A promoted stream goes on behind the sequences of its origin. Throws
     * 422 if the times say the opposite: both sides of a partition have then written the subject.
     */
    boolean follows(RawMessage message, Optional<RawMessage> held) {
        if (held.isEmpty()) {
            return true;
        }
        FirstStored other = firstStored(held.get());
        int byTime = Long.compare(GoTime.nanos(message.time()), other.timeNanos());
        boolean follows = message.seq() > other.sequence();
        if (follows ? byTime < 0 : byTime > 0) {
            throw SideForm.refused(
                    "Both regions have changed " + message.subject() + ". Publish it yourself if you want this value.");
        }
        return follows;
    }

    /** Whether a held message was published from this side stream, and not after an earlier failover. */
    boolean isFromSide(Optional<RawMessage> held) {
        return held.flatMap(message -> SideForm.header(message, FirstStored.HEADER))
                .flatMap(FirstStored::parse)
                .filter(first -> first.identity().equals(SideForm.identityOfOrigin(side)))
                .isPresent();
    }

    private static FirstStored firstStored(RawMessage held) {
        return SideForm.header(held, FirstStored.HEADER)
                .flatMap(FirstStored::parse)
                .orElseGet(() -> SideForm.firstStored(FirstStored.NO_STREAM, held));
    }

    /** The live stream refuses the message if a client has changed the subject since it was read. */
    void storeAfter(RawMessage message, Optional<RawMessage> held) {
        boolean isKey = StreamKind.of(live.name()) == StreamKind.KV_BUCKET;
        Optional<Duration> left = lifetime(message).map(all -> all.minus(Duration.between(message.time(), now)));
        boolean ended = SideForm.isMarker(message)
                || left.filter(time -> !time.isPositive()).isPresent();
        if (ended && !(isKey && held.isPresent())) {
            return;
        }
        if (held.isEmpty() && mayHaveForgotten(message)) {
            throw SideForm.refused(message.subject() + " may have been deleted since the promotion. "
                    + "Publish it yourself if you want this value.");
        }
        // A bucket's mirror must have a key's last revision, or an update after a read from it would always fail.
        Messaging.Outgoing out =
                SideForm.republished(message, live, isKey ? FirstStored.NO_STREAM : SideForm.identityOfOrigin(side));
        out.headers()
                .put(
                        "Nats-Expected-Last-Subject-Sequence",
                        List.of(Long.toString(held.map(RawMessage::seq).orElse(0L))));
        if (ended) {
            // The value that it had replaced must not outlive it.
            out.headers().keySet().removeAll(List.of(TTL, "Nats-Marker-Reason"));
            out.headers().put("KV-Operation", List.of("PURGE"));
            out.headers().put(ROLLUP, List.of("sub"));
            store.accept(new Messaging.Outgoing(out.subject(), out.headers(), new byte[0]));
            return;
        }
        SideForm.header(message, ROLLUP)
                .filter("sub"::equalsIgnoreCase)
                .ifPresent(value -> out.headers().put(ROLLUP, List.of(value)));
        left.filter(_ -> live.info().config().path("allow_msg_ttl").asBoolean())
                .ifPresent(time -> out.headers().put(TTL, List.of(Long.toString(time.toSeconds() + 1))));
        store.accept(out);
    }

    /** Only the stream that served at the time knows of a purge, and that may be the standby by now. */
    private boolean mayHaveForgotten(RawMessage message) {
        JsonNode query = JsonNodeFactory.instance.objectNode().put("subject", message.subject());
        return SideStreams.namesOf(live.info()).stream()
                .flatMap(name ->
                        JetStream.ifThere(() -> jetStream.call(live.account(), "STREAM.STATUS." + name, query))
                                .stream())
                .anyMatch(status -> status.path("forgotten_seq").asLong() >= message.seq());
    }

    /** Empty for a message that never expires. */
    private Optional<Duration> lifetime(RawMessage message) {
        String ttl = SideForm.header(message, TTL).orElse("");
        long own = nanosOf(ttl);
        long maxAge = ttl.equalsIgnoreCase("never") ? 0 : live.info().maxAgeNanos();
        long nanos = own > 0 && maxAge > 0 ? Math.min(own, maxAge) : Math.max(own, maxAge);
        return nanos > 0 ? Optional.of(Duration.ofNanos(nanos)) : Optional.empty();
    }

    private static long nanosOf(String ttl) {
        try {
            return GoTime.parseDuration(ttl.matches("[0-9]+") ? ttl + "s" : ttl);
        } catch (IllegalArgumentException noDuration) {
            return 0;
        }
    }
}
