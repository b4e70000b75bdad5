package io.penstock.chaos.workload;

import static io.penstock.testkit.mqtt.Packet.Type.PUBACK;
import static io.penstock.testkit.mqtt.Packet.Type.PUBCOMP;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREL;

import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Subscribes once, and records each message that a client library would hand to its application. */
final class MqttSubscriber extends MqttDevice {
    private final String filter;
    private final Set<Integer> awaitingPubrel = new HashSet<>();
    private final List<String> payloads = new ArrayList<>();

    MqttSubscriber(String role, int version, String filter, ChaosCluster cluster, long seed, Violations violations) {
        super(role + "-v" + version, version, cluster, seed, violations);
        this.filter = filter;
    }

    synchronized List<String> payloads() {
        return List.copyOf(payloads);
    }

    @Override
    void connected(MqttWireClient client, boolean first) {
        if (first && client.subscribe(filter, 2) >= 0x80) {
            violations.add("rig", name + " could not subscribe");
        }
    }

    @Override
    synchronized void received(MqttWireClient client, Packet packet) {
        if (packet.type() == PUBREL) {
            awaitingPubrel.remove(packet.id());
            client.send(PUBCOMP, packet.id());
            return;
        }
        // A replay of retained messages is a separate delivery.
        if (!packet.retained() && (packet.qos() < 2 || awaitingPubrel.add(packet.id()))) {
            payloads.add(packet.payload());
        }
        if (packet.qos() > 0) {
            client.send(packet.qos() == 1 ? PUBACK : PUBREC, packet.id());
        }
    }
}
