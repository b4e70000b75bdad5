package io.penstock.jetstream.mqtt.deadletter;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.Management;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.mqtt.link.LinkClient;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores an account's dead letters, and creates their stream for the first one. Owned by the context's loop. */
public final class DeadLetterClient implements LinkClient.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterClient.class);

    /** Long enough for an election. */
    private static final long TIMEOUT_NANOS = 15_000_000_000L;

    private static final long RETRY_NANOS = 1_000_000_000L;

    /** How a home region that still runs release 0.3.0 refuses the stream. */
    private static final Set<Integer> OLDER_REGION_ERRORS = Set.of(
            JsError.STREAM_INVALID_CONFIG.code(),
            JsError.STREAM_NAME_CONTAINS_PATH_SEPARATORS.code(),
            OwnError.CLUSTER_NOT_UPGRADED.code());

    /** What became of a dead letter. */
    public enum Outcome {
        /** It is on disk. */
        KEPT,
        /** There is no room for it. The caller counts that. */
        DISCARDED,
        /** Nodes of an earlier release know neither the stream nor the count. */
        UNSUPPORTED,
        /** It may or may not be stored. */
        UNKNOWN
    }

    private record Answer(@JsonProperty("error") ApiError error) {}

    private final AccountContext account;
    private final Supplier<Assignments> cluster;
    private final GroupLoop loop;
    private final LinkClient link;
    private boolean asking;
    private boolean olderRegion;

    /** @param cluster gives null on a node alone */
    public DeadLetterClient(AccountContext account, Supplier<Assignments> cluster) {
        this.account = account;
        this.cluster = cluster;
        this.loop = account.loopContext().loop();
        this.link = new LinkClient(account, MqttStreams.DEAD_LETTERS, this);
    }

    /** @param done may be called before this returns */
    public void keep(DeadLetter letter, Consumer<Outcome> done) {
        if (olderRegion || (cluster.get() != null && !cluster.get().supports(ClusterFeature.MQTT_DEAD_LETTERS))) {
            done.accept(Outcome.UNSUPPORTED);
        } else if (link.isFull()) {
            done.accept(Outcome.UNKNOWN);
        } else {
            link.ask(LetterEncoding.encode(letter), TIMEOUT_NANOS, reply -> {
                if (reply == null) {
                    done.accept(olderRegion ? Outcome.UNSUPPORTED : Outcome.UNKNOWN);
                } else {
                    done.accept(reply.bool() ? Outcome.KEPT : Outcome.DISCARDED);
                }
            });
        }
    }

    /** Asks for a missing stream at most once a second. The catalog chooses its configuration. */
    @Override
    public void searching() {
        if (asking || account.client() == null || exists()) {
            return;
        }
        String inbox = Management.INBOX_PREFIX + "create."
                + Advisories.id(account.loopContext().random());
        InternalSubscription answers = account.client().subscribe(inbox, message -> {
            byte[] body = Messages.payload(message);
            loop.execute(() -> answered(body));
        });
        byte[] body = JetStreamJson.write(JetStreamJson.object().put("name", MqttStreams.DEAD_LETTERS));
        account.request("$JS.API.STREAM.CREATE." + MqttStreams.DEAD_LETTERS, inbox, Headers.NONE, body);
        asking = true;
        var _ = loop.schedule(RETRY_NANOS, () -> {
            asking = false;
            olderRegion = false;
            answers.close();
        });
    }

    private boolean exists() {
        boolean here = cluster.get() == null
                ? account.shared().directory().get(MqttStreams.DEAD_LETTERS) != null
                : cluster.get().get(account.name(), MqttStreams.DEAD_LETTERS) != null;
        return here || account.remote().config(MqttStreams.DEAD_LETTERS) != null;
    }

    private void answered(byte[] body) {
        try {
            ApiError error = JetStreamJson.read(body, Answer.class, false).error();
            if (error != null && asking && OLDER_REGION_ERRORS.contains(error.errCode())) {
                olderRegion = true;
                link.close();
            } else if (error != null && error.errCode() != JsError.STREAM_NOT_FOUND.code()) {
                LOG.warn("the MQTT dead letters of account {} have no stream: {}", account.name(), error.description());
            }
        } catch (InvalidJsonException noResponders) {
            LOG.debug("no node took the request for the MQTT dead letters of account {}", account.name());
        }
    }

    /** Fails the unanswered calls. The client may be used again. */
    public void close() {
        link.close();
    }
}
