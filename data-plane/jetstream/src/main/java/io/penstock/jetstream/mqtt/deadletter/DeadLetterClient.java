package io.penstock.jetstream.mqtt.deadletter;

import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.mqtt.link.LinkClient;
import io.penstock.jetstream.mqtt.link.StreamCreation;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores an account's dead letters, and creates their stream for the first one. Owned by the context's loop. */
public final class DeadLetterClient implements LinkClient.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterClient.class);

    /** Long enough for an election. */
    private static final long TIMEOUT_NANOS = 15_000_000_000L;

    /** What became of a dead letter. */
    public enum Outcome {
        /** It is on disk. */
        KEPT,
        /** There is no room for it. */
        DISCARDED,
        /** It may or may not be stored. */
        UNKNOWN
    }

    private final AccountContext account;
    private final LinkClient link;
    private final StreamCreation creation;

    /** @param cluster gives null on a node alone */
    public DeadLetterClient(AccountContext account, Supplier<Assignments> cluster) {
        this.account = account;
        this.creation = new StreamCreation(account, cluster, this::refused);
        this.link = new LinkClient(account, MqttStreams.DEAD_LETTERS, this);
    }

    /** @param done may be called before this returns */
    public void keep(DeadLetter letter, Consumer<Outcome> done) {
        if (link.isFull()) {
            done.accept(Outcome.UNKNOWN);
        } else {
            link.ask(LetterEncoding.encode(letter), TIMEOUT_NANOS, reply -> {
                if (reply == null) {
                    done.accept(Outcome.UNKNOWN);
                } else {
                    done.accept(reply.bool() ? Outcome.KEPT : Outcome.DISCARDED);
                }
            });
        }
    }

    @Override
    public void searching() {
        creation.createMissing(0, MqttStreams.DEAD_LETTERS);
    }

    private void refused(ApiError error) {
        if (error.errCode() != JsError.STREAM_NOT_FOUND.code()) {
            LOG.warn("the MQTT dead letters of account {} have no stream: {}", account.name(), error.description());
        }
    }

    /** Fails the unanswered calls. The client may be used again. */
    public void close() {
        link.close();
    }
}
