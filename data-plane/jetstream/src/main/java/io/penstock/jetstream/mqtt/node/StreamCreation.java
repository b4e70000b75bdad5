package io.penstock.jetstream.mqtt.node;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.Management;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the JetStream API for the queue and the retained store; the catalog chooses their configuration. Owned by the loop. */
final class StreamCreation {
    private static final Logger LOG = LoggerFactory.getLogger(StreamCreation.class);
    private static final long RETRY_NANOS = 1_000_000_000L;

    private record Answer(@JsonProperty("error") ApiError error) {}

    private final HostedAccount account;
    private final IntSupplier replicas;
    private final Consumer<String> refused;
    private boolean asking;

    StreamCreation(HostedAccount account, IntSupplier replicas, Consumer<String> refused) {
        this.account = account;
        this.replicas = replicas;
        this.refused = refused;
    }

    /** Asks at most once a second. */
    void createMissing() {
        List<String> missing = Stream.of(MqttStreams.QUEUE, MqttStreams.RETAINED)
                .filter(name -> !exists(name))
                .toList();
        if (asking || missing.isEmpty() || account.client() == null) {
            return;
        }
        Assignments cluster = account.host().assignments();
        if (cluster != null && !cluster.supports(ClusterFeature.MQTT)) {
            // An older metadata leader would create ordinary streams. A new cluster records its version in a moment.
            LOG.warn("MQTT is unavailable until every server of the cluster has joined with this release");
            pause(() -> {});
            return;
        }
        String inbox = Management.INBOX_PREFIX + "create."
                + Advisories.id(account.host().random());
        GroupLoop loop = account.host().loop();
        InternalSubscription answers = account.client().subscribe(inbox, message -> {
            byte[] body = Messages.payload(message);
            loop.execute(() -> answered(body));
        });
        for (String name : missing) {
            byte[] body = JetStreamJson.write(
                    JetStreamJson.object().put("name", name).put("num_replicas", replicas.getAsInt()));
            account.context().request("$JS.API.STREAM.CREATE." + name, inbox, Headers.NONE, body);
        }
        pause(answers::close);
    }

    private void pause(Runnable then) {
        asking = true;
        var _ = account.host().loop().schedule(RETRY_NANOS, () -> {
            asking = false;
            then.run();
        });
    }

    boolean exists(String name) {
        Assignments cluster = account.host().assignments();
        boolean here = cluster == null
                ? account.context().shared().directory().get(name) != null
                : cluster.get(account.name(), name) != null;
        return here || account.context().remote().config(name) != null;
    }

    private void answered(byte[] body) {
        try {
            ApiError error = JetStreamJson.read(body, Answer.class, false).error();
            if (error != null && error.errCode() != JsError.CLUSTER_NOT_AVAIL.code()) {
                LOG.warn("the MQTT streams of account {} cannot be created: {}", account.name(), error.description());
                refused.accept("the MQTT streams cannot be created: " + error.description());
            }
        } catch (InvalidJsonException noResponders) {
            LOG.debug("no node took the request for the MQTT streams of account {}", account.name());
        }
    }
}
