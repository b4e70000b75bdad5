package io.penstock.chaos.workload;

import static io.penstock.testkit.mqtt.Packet.Type.PUBCOMP;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREC;
import static io.penstock.testkit.mqtt.Packet.Type.PUBREL;

import io.penstock.chaos.check.MqttCheck;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Publish;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Publishes numbered messages, several at a time, and resends the open ones on each connection. */
final class MqttPublisher extends MqttDevice {
    private static final int WINDOW = 8;
    private static final Duration PACE = Duration.ofMillis(8);

    private final int qos;
    private final AckGap gap;

    /** Message numbers by packet id, oldest first. A free packet id is used again at once. */
    private final Map<Integer, Integer> open = new LinkedHashMap<>();

    private volatile boolean finishing;
    private int count;
    private int acknowledged;

    MqttPublisher(int version, int qos, ChaosCluster cluster, long seed, AckGap gap, Violations violations) {
        super("publisher-v" + version + "-qos" + qos, version, cluster, seed, violations);
        this.qos = qos;
        this.gap = gap;
    }

    /** Begins no further message. */
    void finish() {
        finishing = true;
    }

    synchronized boolean isIdle() {
        return open.isEmpty();
    }

    synchronized MqttCheck.Sent sent() {
        return new MqttCheck.Sent(name, qos, count, acknowledged);
    }

    @Override
    synchronized void connected(MqttWireClient client, boolean first) {
        open.forEach((packetId, number) -> {
            if (number < acknowledged) {
                client.send(PUBREL, packetId);
            } else {
                client.send(message(number).dup(), packetId);
            }
        });
        fillWindow(client);
    }

    @Override
    synchronized void received(MqttWireClient client, Packet packet) {
        if (packet.type() != PUBCOMP) {
            if (packet.reason() >= 0x80 || open.getOrDefault(packet.id(), -1) != acknowledged) {
                violations.add(
                        "I17",
                        "%s awaited the acknowledgement of %d and got %s for %s"
                                .formatted(name, acknowledged, packet, open.get(packet.id())));
            }
            acknowledged++;
            gap.acked(name.hashCode());
        }
        if (packet.type() == PUBREC) {
            client.send(PUBREL, packet.id());
        } else {
            open.remove(packet.id());
            LockSupport.parkNanos(PACE.toNanos());
            fillWindow(client);
        }
    }

    private void fillWindow(MqttWireClient client) {
        for (int packetId = 1; packetId <= WINDOW && !finishing; packetId++) {
            if (open.putIfAbsent(packetId, count) == null) {
                client.send(message(count++), packetId);
            }
        }
    }

    private Publish message(int number) {
        Publish message = Publish.of(MqttWorkload.PREFIX + "/" + name, MqttCheck.payload(name, number), qos);
        return number % 10 == 0 ? message.retained() : message;
    }
}
