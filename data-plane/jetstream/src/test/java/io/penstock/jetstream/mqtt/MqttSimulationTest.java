package io.penstock.jetstream.mqtt;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static io.penstock.protocol.mqtt.MqttStreams.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.mqtt.port.MqttSessions;
import io.penstock.broker.options.MqttOptions;
import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.TestingFaults;
import io.penstock.jetstream.TestingSimCluster;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.node.mqtt.NodeSessions;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MQTT devices that reconnect and take their sessions over, under the faults of {@code ReplicatedSimulationTest}. */
@Tag("generated")
class MqttSimulationTest {
    private static final int STEPS = 150;

    @Test
    void losesNothingAndDeliversQos2OnceAndInOrder() {
        Seeds.play("mqtt", 20, seed -> new Run(seed).play());
    }

    private static final class Run {
        private final TestingSimCluster nodes;
        private final Random random;
        private final TestingFaults faults;
        private final Map<TestingSimCluster.Node, MqttSessions> ports = new HashMap<>();
        private final List<TestingDevice> readers =
                List.of(new TestingDevice("a", "t/#"), new TestingDevice("b", "t/+", "t/a"));
        private final List<TestingDevice> workers =
                List.of(new TestingDevice("c", "$share/g/t/#"), new TestingDevice("d", "$share/g/t/#"));
        private final List<TestingDevice> devices = new ArrayList<>(readers);

        /** The payloads that every subscription must get. */
        private final List<String> owed = new ArrayList<>();

        Run(int seed) {
            nodes = new TestingSimCluster(seed);
            random = nodes.cluster.random();
            faults = new TestingFaults(nodes);
            devices.addAll(workers);
        }

        void play() {
            nodes.create(QUEUE, json("'retention':'interest'"));
            nodes.create(MqttStreams.RETAINED, "");
            drain();
            for (int step = 0; step < STEPS; step++) {
                faults.beginStep();
                step(step, devices.get(random.nextInt(devices.size())));
                nodes.cluster.run(random.nextLong(random.nextInt(4) == 0 ? SECOND : SECOND / 100));
                faults.bury();
                forgetDeadNodes();
            }
            faults.end(List.of(QUEUE));
            devices.forEach(device -> device.dropAfter(Integer.MAX_VALUE));
            nodes.cluster.run(20 * SECOND);
            drain();
            nodes.settle();
            faults.equal("after the faults");
            faults.assertNoDivergence();
            check();
        }

        private void step(int step, TestingDevice device) {
            if (device.node() == null) {
                connect(device);
            }
            switch (random.nextInt(32)) {
                case 0, 1 -> faults.checkpoint();
                case 2 -> faults.crash();
                case 3, 4, 5, 6 -> faults.restart();
                case 7 -> faults.isolate();
                case 8 ->
                    nodes.cluster.disturb(random.nextBoolean() ? TestingSimCluster.GROUP : TestingSimCluster.OTHER);
                case 9 -> faults.move(QUEUE);
                case 10 -> faults.late();
                case 11, 12 -> connect(device);
                case 13 -> device.drop();
                case 14, 15, 16 -> device.dropAfter(random.nextInt(8));
                case 17 -> command("command-" + step);
                case 18 -> nodes.cluster.run(random.nextLong(20 * SECOND));
                default -> {
                    for (int left = 1 + random.nextInt(3); left > 0; left--) {
                        device.publish(1 + random.nextInt(2));
                    }
                }
            }
        }

        private void connect(TestingDevice device) {
            TestingSimCluster.Node node = List.copyOf(nodes.nodes.values()).get(random.nextInt(nodes.nodes.size()));
            device.connect(ports.computeIfAbsent(
                    node, _ -> new NodeSessions(node.hosts, () -> MqttOptions.plain("", 0), _ -> -1)));
        }

        private void forgetDeadNodes() {
            ports.keySet().retainAll(nodes.nodes.values());
            devices.stream()
                    .filter(device -> !ports.containsValue(device.node()))
                    .forEach(TestingDevice::abandon);
        }

        private void command(String payload) {
            TestingSimNode.Message ack = nodes.request(SECOND / 10, "$MQTT.send.t.all", payload);
            if (ack != null && !ack.payload().isEmpty() && error(TestingSimNode.json(ack)) == 0) {
                owed.add(payload);
            }
        }

        /** Reconnects the devices that know of no connection, until nothing is left to send or deliver. */
        private void drain() {
            for (int seconds = 0; !isDrained(); seconds++) {
                assertThat(seconds)
                        .as("seconds until the devices are idle and the queue is empty")
                        .isLessThan(120);
                devices.stream().filter(device -> device.node() == null).forEach(this::connect);
                nodes.cluster.run(SECOND);
            }
        }

        private boolean isDrained() {
            if (nodes.stream(QUEUE) == null || !devices.stream().allMatch(TestingDevice::isIdle)) {
                return false;
            }
            StreamMachine queue = nodes.stream(QUEUE).machine();
            return queue.store().state().messages() == 0
                    && queue.features().mqtt().dueWills().isEmpty()
                    && queue.features().mqtt().connectedCount() == devices.size()
                    && devices.stream()
                            .allMatch(device ->
                                    queue.features().mqtt().session(device.name).inFlightCount() == 0);
        }

        private void check() {
            for (TestingDevice device : devices) {
                assertThat(device.violations).isEmpty();
                owed.addAll(device.published);
                owed.addAll(device.owedWills);
                readers.forEach(reader -> checkOrder(reader, device));
            }
            readers.forEach(reader -> assertThat(missingAt(List.of(reader)))
                    .as("lost for " + reader.name)
                    .isEmpty());
            assertThat(missingAt(workers)).as("lost for the shared group").isEmpty();
        }

        private List<String> missingAt(List<TestingDevice> receivers) {
            List<String> missing = new ArrayList<>(owed);
            receivers.forEach(receiver -> missing.removeAll(receiver.received));
            return missing;
        }

        private static void checkOrder(TestingDevice reader, TestingDevice sender) {
            assertThat(only(reader.received, sender.name + "-q2-"))
                    .isEqualTo(only(sender.published, sender.name + "-q2-"));
            assertThat(only(reader.received, sender.name + "-q").stream()
                            .distinct()
                            .toList())
                    .isEqualTo(sender.published);
            assertThat(only(reader.received, sender.name + "-will-"))
                    .doesNotHaveDuplicates()
                    .doesNotContain(sender.will());
        }

        private static List<String> only(List<String> payloads, String prefix) {
            return payloads.stream()
                    .filter(payload -> payload.startsWith(prefix))
                    .toList();
        }
    }
}
