package io.penstock.chaos.workload;

import static io.penstock.testkit.mqtt.Packet.Type.CLOSED;
import static io.penstock.testkit.mqtt.Packet.Type.CONNACK;
import static io.penstock.testkit.mqtt.Packet.Type.DISCONNECT;
import static io.penstock.testkit.mqtt.Packet.Type.SILENCE;

import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * A persistent MQTT session on its own thread. It connects to a random node when its connection fails or falls silent,
 * and now and then without cause. The old connection stays open until then, so the new one takes the session over.
 */
abstract class MqttDevice {
    private static final Duration SILENCE_LIMIT = Duration.ofSeconds(8);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration LONGEST_STAY = Duration.ofSeconds(30);
    private static final int CONNECT_LIMIT_MILLIS = 1_000;

    final String name;
    final Violations violations;

    private final int version;
    private final ChaosCluster cluster;
    private final Random random;
    private Thread thread;
    private MqttWireClient current;
    private volatile boolean hasSession;
    private volatile boolean stopping;

    MqttDevice(String name, int version, ChaosCluster cluster, long seed, Violations violations) {
        this.name = name;
        this.version = version;
        this.cluster = cluster;
        this.random = new Random(seed);
        this.violations = violations;
    }

    /** Called on each accepted connection. */
    abstract void connected(MqttWireClient client, boolean first);

    abstract void received(MqttWireClient client, Packet packet);

    void start() {
        thread = Thread.ofPlatform().daemon().name(name).start(this::run);
    }

    boolean hasSession() {
        return hasSession;
    }

    static void stop(List<? extends MqttDevice> devices) throws InterruptedException {
        for (MqttDevice device : devices) {
            device.stopping = true;
        }
        for (MqttDevice device : devices) {
            device.thread.join();
        }
    }

    private void run() {
        while (!stopping) {
            if (connect()) {
                serve();
            } else {
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        replace(null);
    }

    private boolean connect() {
        MqttWireClient client;
        try {
            Socket socket = new Socket();
            socket.connect(
                    cluster.nodes().get(random.nextInt(cluster.nodes().size())).mqttAddress(), CONNECT_LIMIT_MILLIS);
            client = new MqttWireClient(socket, version);
        } catch (IOException e) {
            return false;
        }
        client.send(Connect.of(version, name).persistent().login("app", "app").bytes());
        Packet answer = client.read(SILENCE_LIMIT);
        replace(client);
        if (answer.type() != CONNACK || answer.reason() != 0) {
            return false;
        }
        if (hasSession && !answer.sessionPresent()) {
            violations.add("I17", name + " lost its session");
        }
        connected(client, !hasSession);
        hasSession = true;
        return true;
    }

    private void serve() {
        long heard = System.nanoTime();
        long leave = heard + random.nextLong(LONGEST_STAY.toNanos());
        while (!stopping && System.nanoTime() < Math.min(leave, heard + SILENCE_LIMIT.toNanos())) {
            Packet packet = current.read(PAUSE);
            if (packet.type() == CLOSED || packet.type() == DISCONNECT) {
                return;
            }
            if (packet.type() != SILENCE) {
                heard = System.nanoTime();
                received(current, packet);
            }
        }
    }

    private void replace(MqttWireClient next) {
        if (current != null) {
            current.close();
        }
        current = next;
    }
}
