package io.penstock.server.mqtt;

import static io.penstock.testkit.mqtt.MqttWireClient.V3;
import static io.penstock.testkit.mqtt.MqttWireClient.V5;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MosquittoProcess;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Publish;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Plays the same random steps on our node and on Mosquitto, and compares every answer and message. The differences that
 * {@code docs/reference/differences.md} lists are evened out. {@code -Dmqtt.seeds=N} plays N seeds from {@code test.seed}.
 */
abstract class MqttDifferentialCases extends MqttCases {
    private static final int STEPS = 150;
    private static final List<Integer> VERSIONS = List.of(V3, V5, V5);
    private static final List<String> LEVELS = List.of("a", "", "x y", "*", ">", "v1.2", "é", "$x", "%20", " ");
    private static final int NO_LOCAL = 4;
    private static final int RETAIN_AS_PUBLISHED = 8;

    MqttDifferentialCases(Target target) {
        super(target);
    }

    @Test
    void answersRandomStepsAsMosquittoDoes(@TempDir Path directory) throws Exception {
        // By default a 3.1.1 client gets only the copy of the first matching subscription, whatever the others' QoS.
        MosquittoProcess mosquitto = keep(MosquittoProcess.start(directory, "allow_duplicate_messages true"));
        long first = Long.getLong("test.seed", new Random().nextLong());
        for (int i = 0; i < Integer.getInteger("mqtt.seeds", 1); i++) {
            long seed = first + i;
            Side ours = new Side(target.port(), false, seed);
            Side theirs = new Side(mosquitto.port(), true, seed);
            for (int step = 0; step < STEPS; step++) {
                assertThat(ours.step())
                        .as("-Dtest.seed=%d, step %d, after %s", seed, step, ours.history)
                        .isEqualTo(theirs.step());
            }
            assertThat(ours.messages).as("compared messages").isPositive();
        }
    }

    /** One broker's clients. Both sides draw the same random numbers. */
    private final class Side {
        private final int port;
        private final boolean mosquitto;
        private final Random random;
        private final String root;
        private final List<String> levels = new ArrayList<>(LEVELS);
        private final List<String> filters = new ArrayList<>();
        private final List<String> history = new ArrayList<>();

        /** Null while a client is offline. */
        private final MqttWireClient[] clients = new MqttWireClient[VERSIONS.size()];

        private int messages;

        Side(int port, boolean mosquitto, long seed) {
            this.port = port;
            this.mosquitto = mosquitto;
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.root = "random" + seed;
            Collections.shuffle(levels, random);
            while (filters.size() < 6) {
                filters.add(name(true) + (random.nextInt(3) == 0 ? "/#" : ""));
            }
            filters.add(root + "/#");
            MqttWireClient first = keep(MqttWireClient.connect(port, anyId()));
            first.publish(Publish.of(root + "-replayed", "end", 1).retained());
            first.disconnect();
        }

        private String name(boolean wildcards) {
            StringBuilder name = new StringBuilder(root);
            for (int depth = 1 + random.nextInt(2); depth > 0; depth--) {
                name.append('/').append(wildcards && random.nextInt(3) == 0 ? "+" : levels.get(random.nextInt(3)));
            }
            return name.toString();
        }

        /** Returns what the clients saw. */
        List<Object> step() {
            int who = random.nextInt(clients.length);
            int choice = random.nextInt(20);
            if (clients[who] == null) {
                return choice < 10 ? connect(who, choice == 0) : List.of();
            }
            if (choice < 10) {
                return publish(who);
            }
            String filter = filters.get(random.nextInt(filters.size()));
            if (choice < 16) {
                return subscribe(who, filter);
            }
            if (choice < 18) {
                history.add(who + " unsubscribes " + filter);
                return List.of(clients[who].unsubscribe(filter));
            }
            history.add(who + " leaves");
            clients[who].disconnect();
            clients[who] = null;
            return List.of();
        }

        private List<Object> connect(int who, boolean clean) {
            history.add(who + (clean ? " connects clean" : " resumes"));
            Connect connect = Connect.of(VERSIONS.get(who), root + "-" + who).login(target.user(), target.password());
            clients[who] = keep(MqttWireClient.connect(port, clean ? connect : connect.persistent()));
            clients[who].subscribe(root + "-end", 1);
            return List.of(clients[who].connack().sessionPresent(), collect(who));
        }

        private List<Object> publish(int who) {
            boolean retain = random.nextInt(3) == 0;
            String payload = retain && random.nextInt(4) == 0 ? "" : "m" + history.size();
            String topic = random.nextInt(10) == 0 ? root : name(false);
            Publish message = Publish.of(topic, payload, random.nextInt(3));
            history.add("%d publishes %s=%s q%d retain %b".formatted(who, topic, payload, message.qos(), retain));
            int reason = clients[who].publish(retain ? message.retained() : message);
            return List.of(reason == 0x10 ? 0 : reason, collect(who));
        }

        private List<Object> subscribe(int who, String filter) {
            int options = random.nextInt(3);
            if (VERSIONS.get(who) == V5) {
                // Mosquitto keeps a subscription's first options, and sends a copy with each one's retain flag.
                options |= (filters.indexOf(filter) % 3 == 0 ? NO_LOCAL : 0) | (who == 1 ? RETAIN_AS_PUBLISHED : 0);
                options |= random.nextInt(3) << 4;
            }
            history.add("%d subscribes %s 0x%x".formatted(who, filter, options));
            int granted = clients[who].subscribe(filter, options);
            clients[who].subscribe(root + "-replayed", 1);
            List<String> replayed = new ArrayList<>();
            for (Packet each : until(clients[who], "end", 1)) {
                replayed.add(mosquitto ? each.toString().replace(" q2", " q1") : each.toString());
            }
            Collections.sort(replayed);
            return List.of(granted, replayed);
        }

        /** Ends the step with a message through the queue and a live one, and returns what came before them. */
        private List<List<String>> collect(int sender) {
            String end = "end" + history.size();
            clients[sender].publish(root + "-end", end, 1);
            clients[sender].publish(root + "-end", end, 0);
            List<List<String>> all = new ArrayList<>();
            for (MqttWireClient client : clients) {
                all.add(client == null ? List.of() : oneCopyEach(until(client, end, 2)));
            }
            return all;
        }

        private List<Packet> until(MqttWireClient client, String end, int times) {
            List<Packet> before = new ArrayList<>();
            int left = times;
            while (left > 0) {
                Packet next = client.receive();
                if (!next.topic().startsWith(root + "-")) {
                    before.add(next);
                    messages++;
                } else if (next.payload().equals(end)) {
                    left--;
                }
            }
            return before;
        }

        /** Mosquitto sends a copy for each matching subscription. Deletions have no payload to tell them apart. */
        private List<String> oneCopyEach(List<Packet> packets) {
            List<Packet> kept = new ArrayList<>();
            for (Packet next : packets) {
                boolean copy = !kept.isEmpty()
                        && (mosquitto || next.payload().isEmpty())
                        && kept.getLast().topic().equals(next.topic())
                        && kept.getLast().payload().equals(next.payload());
                if (!copy) {
                    kept.add(next);
                } else if (next.qos() > kept.getLast().qos()) {
                    kept.set(kept.size() - 1, next);
                }
            }
            return kept.stream().map(Packet::toString).toList();
        }
    }
}
