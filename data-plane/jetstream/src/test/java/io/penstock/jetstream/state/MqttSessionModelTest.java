package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingQueue.encoded;
import static io.penstock.jetstream.state.TestingRecords.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.Seeds;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttOutcome.Status;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttStep;
import io.penstock.jetstream.state.mqtt.MqttStep.Kind;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays random records against a model in which every subscription has a queue of its own. */
@Tag("generated")
class MqttSessionModelTest {
    private static final int STEPS = 400;
    private static final int QUEUE_MESSAGES = 24;
    private static final String ENDED = "a subscription that fell to QoS 0";
    private static final List<String> SUBJECTS = List.of("a", "a.b", "c.b", "$x.b");
    private static final Map<String, Set<String>> MATCHES = new TreeMap<>(Map.of(
            "#", Set.of("a", "a.b", "c.b"),
            "a", Set.of("a"),
            "a/#", Set.of("a", "a.b"),
            "+/b", Set.of("a.b", "c.b"),
            "$x/#", Set.of("$x.b"),
            "$share/g/a/#", Set.of("a", "a.b"),
            "$share/h/+/b", Set.of("a.b", "c.b")));

    @Test
    void agreesWithTheModelAndWithACopyThatKeepsMoving() {
        Seeds.play("mqtt-sessions", 40, seed -> new Run(seed).play());
    }

    private static final class Session {
        final Set<String> filters = new TreeSet<>();
        final Map<String, Set<Long>> waiting = new TreeMap<>();
        final Map<Long, MqttStep> inFlight = new TreeMap<>();
        final Map<Integer, Long> open = new HashMap<>();
        boolean connected;
        long left;
        long expiry;
        long willDelay = -1;
        long number;

        List<Long> unsent() {
            return waiting.values().stream()
                    .flatMap(Set::stream)
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    private static final class Run {
        private final Random random;
        private final TestingQueue queue = new TestingQueue("'discard':'old','max_msgs':" + QUEUE_MESSAGES);
        private final TestingQueue moving = new TestingQueue("'discard':'old','max_msgs':" + QUEUE_MESSAGES);
        private final Map<String, Session> sessions = new TreeMap<>();
        private final Set<Long> dropped = new HashSet<>();
        private long sequence;
        private long seconds;
        private int wills;

        Run(int seed) {
            random = new Random(seed);
        }

        void play() {
            Consumer<ByteWriter> frozen = queue.table().freeze();
            byte[] expected = encoded(frozen);
            for (int step = 0; step < STEPS; step++) {
                step("c" + random.nextInt(4));
                if (random.nextInt(20) == 0) {
                    assertThat(encoded(frozen)).as("an earlier snapshot").isEqualTo(expected);
                    frozen = queue.table().freeze();
                    expected = encoded(frozen);
                    moving.move();
                    assertThat(encoded(moving.table().freeze())).isEqualTo(expected);
                    assertThat(moving.table().digest(0)).isEqualTo(queue.table().digest(0));
                }
                check();
            }
            sessions.keySet().forEach(name -> apply(new MqttRecord.Remove(name)));
            List.copyOf(queue.table().dueWills()).forEach(will -> apply(new MqttRecord.WillDone(will.id())));
            queue.cleanUp();
            assertThat(queue.held()).isEmpty();
            assertThat(queue.table().memoryBytes()).isZero();
            assertThat(queue.table().nodes()).isEmpty();
            assertThat(queue.table().nextDeadline()).isEqualTo(Long.MAX_VALUE);
        }

        private MqttOutcome apply(MqttRecord record) {
            moving.now = queue.now;
            moving.apply(record);
            return queue.apply(record);
        }

        private <T> T any(Collection<T> values) {
            return List.copyOf(values).get(random.nextInt(values.size()));
        }

        private MqttSessionState real(String name) {
            return name.startsWith("$")
                    ? queue.table().group(name)
                    : queue.table().session(name);
        }

        private void step(String name) {
            Session session = sessions.get(name);
            if (session == null || !session.connected) {
                if (random.nextBoolean()) {
                    attach(name);
                } else {
                    tick();
                }
                return;
            }
            switch (random.nextInt(24)) {
                case 0 -> attach(name);
                case 1 -> detach(session, real(name));
                case 2, 3, 4 -> subscribe(session, real(name), any(MATCHES.keySet()));
                case 5 -> unsubscribe(session, real(name), any(MATCHES.keySet()));
                case 16 -> evict(1 + random.nextLong(sequence + 1));
                case 6, 7 -> release(session, real(name), 1 + random.nextInt(3));
                case 8, 9, 10, 11, 12, 13, 14, 15 -> progress(any(sessions.keySet()));
                default -> publish(session, real(name), random.nextBoolean() ? 0 : 1 + random.nextInt(3));
            }
        }

        private void evict(long victim) {
            if (needed().contains(victim)) {
                dropped.add(victim);
                sessions.values().forEach(each -> each.waiting.values().forEach(waiting -> waiting.remove(victim)));
            }
            apply(new MqttRecord.Evict(List.of(victim, victim)));
        }

        private void tick() {
            seconds++;
            queue.now += SECOND;
            if (random.nextBoolean()) {
                apply(new MqttRecord.Expire());
                List.copyOf(sessions.keySet()).stream()
                        .filter(name -> !name.startsWith("$") && !sessions.get(name).connected)
                        .forEach(this::age);
            }
        }

        private void age(String name) {
            Session session = sessions.get(name);
            long away = session.connected ? 0 : seconds - session.left;
            if (session.willDelay >= 0 && away >= Math.min(session.willDelay, session.expiry)) {
                session.willDelay = -1;
                wills++;
            }
            if (away >= session.expiry) {
                sessions.remove(name);
            }
        }

        private void attach(String name) {
            boolean clean = random.nextInt(5) == 0;
            MqttRecord late = null;
            if (sessions.containsKey(name)) {
                late = new MqttRecord.Detach(real(name).id(), real(name).epoch(), true, 0);
                sessions.get(name).expiry *= clean ? 0 : 1;
                age(name);
            }
            boolean present = sessions.containsKey(name);
            Session session = sessions.computeIfAbsent(name, _ -> new Session());
            session.connected = true;
            session.number = 0;
            session.expiry = random.nextInt(6);
            session.willDelay = random.nextLong(-1, 4);
            var attached = (MqttOutcome.Attached) apply(queue.connect(name, clean, session.expiry, session.willDelay));
            assertThat(attached.session().attachment().resumed()).isEqualTo(present);
            if (late != null) {
                assertThat(apply(late)).isEqualTo(Status.STALE);
            }
        }

        private void detach(Session session, MqttSessionState real) {
            boolean will = random.nextBoolean();
            long expiry = random.nextBoolean() ? -1 : random.nextInt(4);
            apply(new MqttRecord.Detach(real.id(), real.epoch(), will, expiry));
            session.connected = false;
            session.left = seconds;
            session.expiry = expiry < 0 ? session.expiry : expiry;
            session.willDelay = will ? session.willDelay : -1;
            age(real.name());
        }

        private void subscribe(Session session, MqttSessionState real, String filter) {
            int qos = random.nextInt(3);
            var wanted = List.of(TestingQueue.subscription(filter, qos));
            // The queue keeps exactly what is needed only while a pattern has one ended subscription.
            boolean keeps = sessions.values().stream().noneMatch(each -> each.waiting.containsKey(ENDED));
            apply(
                    keeps
                            ? new MqttRecord.Change(real.id(), real.epoch(), wanted, List.of(), 100)
                            : new MqttRecord.Subscribe(real.id(), real.epoch(), wanted, 100));
            session.filters.add(filter);
            if (filter.startsWith("$share/")) {
                sessions.computeIfAbsent(filter, _ -> new Session()).waiting.putIfAbsent(filter, new TreeSet<>());
            } else if (qos == 0) {
                Set<Long> owed = session.waiting.remove(filter);
                if (keeps && owed != null) {
                    session.waiting.put(ENDED, owed);
                }
            } else {
                session.waiting.putIfAbsent(filter, new TreeSet<>());
            }
        }

        private void unsubscribe(Session session, MqttSessionState real, String filter) {
            session.filters.remove(filter);
            session.waiting.remove(filter);
            assertThat(apply(new MqttRecord.Unsubscribe(real.id(), real.epoch(), List.of(filter))))
                    .isEqualTo(Status.DONE);
        }

        private void release(Session session, MqttSessionState real, int packetId) {
            assertThat(apply(new MqttRecord.Release(real.id(), real.epoch(), packetId)))
                    .isEqualTo(session.open.remove(packetId) == null ? Status.NOT_OPEN : Status.DONE);
        }

        private void publish(Session session, MqttSessionState real, int packetId) {
            String subject = any(SUBJECTS);
            var record = new MqttRecord.Publish(
                    real.id(), real.epoch(), ++session.number, packetId, TestingQueue.message(subject));
            boolean duplicate = session.open.containsKey(packetId);
            var expected = new MqttOutcome.Published(duplicate ? session.open.get(packetId) : ++sequence, duplicate);
            assertThat(apply(record)).isEqualTo(expected);
            assertThat(apply(record)).isEqualTo(packetId == 0 ? new MqttOutcome.Published(0, false) : expected);
            if (duplicate) {
                return;
            }
            if (packetId != 0) {
                session.open.put(packetId, sequence);
            }
            sessions.values()
                    .forEach(each -> each.waiting.forEach((filter, waiting) -> {
                        if (MATCHES.getOrDefault(filter, Set.of()).contains(subject)) {
                            waiting.add(sequence);
                        }
                    }));
            if (needed().size() > QUEUE_MESSAGES) {
                dropped.add(needed().getFirst());
                sessions.values().forEach(each -> each.waiting.values().forEach(waiting -> waiting.removeAll(dropped)));
            }
        }

        private void progress(String name) {
            Session session = sessions.get(name);
            List<MqttStep> steps = new ArrayList<>();
            for (long next : session.unsent().stream().limit(random.nextInt(4)).toList()) {
                var step = new MqttStep(any(List.of(Kind.SENT_QOS1, Kind.SENT_QOS2)), next, (int) next + 7);
                steps.add(step);
                session.waiting.values().forEach(waiting -> waiting.remove(next));

                session.inFlight.put(next, step);
            }
            for (int left = random.nextInt(4); left > 0 && !session.inFlight.isEmpty(); left--) {
                MqttStep last = any(session.inFlight.values());
                var step = new MqttStep(
                        last.kind() == Kind.SENT_QOS2 ? Kind.RECEIVED : Kind.DONE, last.sequence(), last.packetId());
                steps.add(step);
                session.inFlight.compute(step.sequence(), (_, _) -> step.kind() == Kind.DONE ? null : step);
            }
            for (int times = 1 + random.nextInt(2); times > 0; times--) {
                apply(new MqttRecord.Progress(real(name).id(), real(name).epoch(), steps));
            }
            if (session.connected && session.waiting.remove(ENDED, Set.of())) {
                apply(new MqttRecord.Drained(real(name).id(), real(name).epoch(), sequence));
                assertThat(real(name).ended()).isEmpty();
            }
        }

        private List<Long> needed() {
            Set<Long> needed = new TreeSet<>();
            for (Session session : sessions.values()) {
                session.waiting.values().forEach(needed::addAll);
                session.inFlight.values().stream()
                        .filter(step -> step.kind() != Kind.RECEIVED)
                        .forEach(step -> needed.add(step.sequence()));
            }
            needed.removeAll(dropped);
            return List.copyOf(needed);
        }

        private void check() {
            sessions.keySet()
                    .removeIf(name -> name.startsWith("$")
                            && sessions.values().stream().noneMatch(each -> each.filters.contains(name)));
            queue.cleanUp();
            moving.cleanUp();
            List<Long> held = queue.held();
            assertThat(held).isEqualTo(needed()).isEqualTo(moving.held());
            assertThat(queue.table().dropped(MqttDrop.QUEUE_FULL)).isEqualTo(dropped.size());
            assertThat(queue.table().dueWills()).hasSize(wills);
            assertThat(queue.table().sessionCount() + queue.table().groupCount())
                    .isEqualTo(sessions.size());
            sessions.forEach((name, session) -> {
                MqttSessionState real = real(name);
                List<Long> unsent = held.stream()
                        .filter(at -> at >= real.nextSequence()
                                && real.qosOf(at, queue.machine.store().subjectOf(at)) > 0)
                        .toList();
                assertThat(unsent).isEqualTo(session.unsent());
                assertThat(real.inFlight()).isEqualTo(List.copyOf(session.inFlight.values()));
            });
        }
    }
}
