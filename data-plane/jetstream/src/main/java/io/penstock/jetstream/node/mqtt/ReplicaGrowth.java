package io.penstock.jetstream.node.mqtt;

import io.penstock.broker.Management;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.config.MqttStreamConfigs;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.List;
import java.util.function.IntSupplier;

/** Adds replicas to this region's MQTT streams of an account if new ones would get more. Owned by the loop. */
final class ReplicaGrowth {
    private static final long RETRY_NANOS = 60_000_000_000L;

    /** Marks the update as the server's own. A refused update is repeated, so nothing reads the answer. */
    private static final String REPLY = Management.INBOX_PREFIX + "replicas.";

    private final HostedAccount account;
    private final IntSupplier configured;
    private boolean paused;

    ReplicaGrowth(HostedAccount account, IntSupplier configured) {
        this.account = account;
        this.configured = configured;
    }

    /** Asks at most once a minute. */
    void check() {
        if (paused || updates().isEmpty()) {
            return;
        }
        paused = true;
        var _ = account.host().loop().schedule(RETRY_NANOS, () -> paused = false);
        // An update from outdated metadata would undo a change of the queue's settings.
        account.host().assignments().catchUp(current -> {
            if (current) {
                updates().forEach(this::send);
            }
        });
    }

    private List<StreamConfig> updates() {
        Assignments cluster = account.host().assignments();
        if (cluster == null || account.client() == null) {
            return List.of();
        }
        int wanted = MqttStreamConfigs.replicas(configured.getAsInt(), account.limits(), cluster.nodes());
        return MqttStreams.NAMES.stream()
                .map(name -> cluster.get(account.name(), name))
                .filter(stream -> stream != null && stream.target().isEmpty())
                .map(StreamAssignment::config)
                .filter(config -> config.numReplicas() < wanted)
                .map(config -> config.toBuilder().numReplicas(wanted).build())
                .toList();
    }

    private void send(StreamConfig config) {
        String name = config.name();
        account.context()
                .request("$JS.API.STREAM.UPDATE." + name, REPLY + name, Headers.NONE, JetStreamJson.write(config));
    }
}
