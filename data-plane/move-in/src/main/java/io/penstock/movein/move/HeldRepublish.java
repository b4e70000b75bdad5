package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.GoTime;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Collects what a stopped stream republishes. Nothing stops an origin's schedules, so its republish is diverted. The firings that
 * the target has copied are passed on from here; the target makes the later ones itself.
 */
final class HeldRepublish {
    private final Server origin;
    private final String stream;
    private final String prefix;
    private final Subscription held;

    HeldRepublish(Server origin, String stream) {
        this.origin = origin;
        this.stream = stream;
        this.prefix = StreamConfigs.divertedPrefix(stream);
        this.held = origin.nats().subscribe(prefix + ">");
        origin.flush();
    }

    void releaseAll() {
        release(_ -> true);
    }

    /** @param last the target's last sequence when it took over, which may include firings of its own */
    void releaseCopied(Server target, long last) {
        release(message -> {
            long sequence = Long.parseLong(message.getHeaders().getLast("Nats-Sequence"));
            if (sequence > last) {
                return false;
            }
            JsonNode copy = target.messageFrom(stream, ">", sequence);
            return copy.path("seq").asLong() != sequence
                    || GoTime.parse(copy.path("time").asText())
                            .equals(GoTime.parse(message.getHeaders().getLast("Nats-Time-Stamp")));
        });
    }

    private void release(Predicate<Message> wanted) {
        try {
            for (long left = held.getPendingMessageCount(); left > 0; left--) {
                Message message = held.nextMessage(Duration.ofSeconds(1));
                if (message != null && wanted.test(message)) {
                    String subject = message.getSubject().substring(prefix.length());
                    origin.nats().publish(subject, message.getHeaders(), message.getData());
                }
            }
            long dropped = held.getDroppedCount();
            held.unsubscribe();
            origin.flush();
            if (dropped > 0) {
                throw new MoveException(
                        stream + ": up to " + dropped + " firings of the write pause were not republished");
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new MoveException(stream + ": cannot republish the firings of the write pause: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }
}
