package io.penstock.jetstream;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Routing of one account between nodes and clients, in the test's own thread; nodes can vanish or be cut off. */
public final class TestingRouter {
    private record Sub(String node, String pattern, String queue, InternalClient.InternalHandler handler) {}

    private record Watch(String node, String subject, InternalClient.InterestWatcher watcher) {}

    /** What went to the system account, each with the end of its subject. */
    public final List<TestingSimNode.Message> systemEvents = new ArrayList<>();

    /** Whether the system events of a node reach a subscriber. */
    public Predicate<String> hearsSystemEvents = _ -> true;

    /** Sees each message in the turn that sends it, and may lose it. */
    public interface Link {
        boolean carries(String node, String subject, byte[] payload);
    }

    public Link link = (_, _, _) -> true;

    /** The stream that takes every subject, or null. */
    public StreamSubjects taker;

    /** The description of the account's only export, or null. */
    public String export;

    private final List<Sub> subs = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();
    private final Set<String> cutOff = new HashSet<>();
    private final Map<String, TestingAuditReader> auditReaders = new TreeMap<>();

    /** A client at a node; the name of no node stands for clients outside. */
    public InternalClient client(String node) {
        return new Client(node);
    }

    /** The node that sends an audit event gets its confirmation at once. This confirms all events to the others that wait. */
    public void confirmAuditEvents() {
        auditReaders.values().stream()
                .filter(TestingAuditReader::isAwaited)
                .forEach(reader -> systemEvents.forEach(reader::store));
    }

    private TestingAuditReader auditReader(String node) {
        return auditReaders.computeIfAbsent(node, _ -> new TestingAuditReader());
    }

    /** The node died: its subscriptions go with it. */
    public void drop(String node) {
        auditReaders.remove(node);
        changing(() -> {
            subs.removeIf(sub -> sub.node.equals(node));
            watches.removeIf(watch -> watch.node.equals(node));
        });
    }

    public void isolate(String node) {
        changing(() -> cutOff.add(node));
    }

    public void heal() {
        changing(cutOff::clear);
    }

    public boolean isCutOff(String node) {
        return cutOff.contains(node);
    }

    private boolean reaches(String from, String to) {
        return from.equals(to) || (!cutOff.contains(from) && !cutOff.contains(to));
    }

    private boolean interest(String node, String subject) {
        return subs.stream().anyMatch(s -> reaches(node, s.node) && Subjects.matches(s.pattern, subject));
    }

    private void changing(Runnable change) {
        List<Watch> watched = List.copyOf(watches);
        List<Boolean> before =
                watched.stream().map(w -> interest(w.node, w.subject)).toList();
        change.run();
        for (int i = 0; i < watched.size(); i++) {
            Watch watch = watched.get(i);
            boolean now = interest(watch.node, watch.subject);
            if (now != before.get(i) && watches.contains(watch)) {
                watch.watcher.onInterest(now);
            }
        }
    }

    /** Whether somebody on this very node listens to a subject. */
    public boolean subscribes(String node, String subject) {
        return subs.stream().anyMatch(s -> s.node.equals(node) && Subjects.matches(s.pattern, subject));
    }

    /** Gives a message to the subscribers on one node, and returns whether there was any. */
    public boolean deliverAt(String node, TestingMessage message) {
        List<Sub> takers = subs.stream()
                .filter(s -> s.node.equals(node) && Subjects.matches(s.pattern, message.subject()))
                .toList();
        takers.forEach(sub -> sub.handler.onMessage(message));
        return !takers.isEmpty();
    }

    int subscriptions(String node) {
        return (int) subs.stream().filter(s -> s.node.equals(node)).count();
    }

    private final class Client implements InternalClient {
        private final String node;

        Client(String node) {
            this.node = node;
        }

        @Override
        public String account() {
            return "A";
        }

        @Override
        public StreamSubjects streamFor(String subject) {
            return taker;
        }

        @Override
        public List<String> exportsBelow(String prefix) {
            return export == null ? List.of() : List.of(export);
        }

        @Override
        public InternalSubscription subscribe(String pattern, InternalHandler handler) {
            return subscribeQueue(pattern, "", handler);
        }

        @Override
        public InternalSubscription subscribeQueue(String pattern, String queue, InternalHandler handler) {
            Sub sub = new Sub(node, pattern, queue, handler);
            changing(() -> subs.add(sub));
            return () -> changing(() -> subs.remove(sub));
        }

        @Override
        public boolean publish(String subject, String reply, byte[] headers, byte[] payload) {
            return deliver(subject, subject, reply, headers, payload);
        }

        @Override
        public boolean deliver(String route, String subject, String reply, byte[] headers, byte[] payload) {
            if (!link.carries(node, subject, payload)) {
                return true;
            }
            boolean any = false;
            Set<String> queues = new HashSet<>();
            List<Sub> candidates = new ArrayList<>(subs);
            // As with the broker, members of a queue group on the sender's node come first.
            candidates.sort(Comparator.comparing(sub -> !sub.queue.isEmpty() && !sub.node.equals(node)));
            int mark = MoveMark.NONE;
            for (Sub sub : candidates) {
                if (sub.queue.startsWith(MoveMark.QUEUE_PREFIX)
                        && reaches(node, sub.node)
                        && Subjects.matches(sub.pattern, route)) {
                    mark = MoveMark.with(mark, sub.queue);
                    queues.add(sub.queue);
                }
            }
            for (Sub sub : candidates) {
                if (!reaches(node, sub.node)
                        || !Subjects.matches(sub.pattern, route)
                        || (!sub.queue.isEmpty() && !queues.add(sub.queue))) {
                    continue;
                }
                any = true;
                sub.handler.onMessage(new TestingMessage(subject, reply, headers, payload).marked(mark));
            }
            return any;
        }

        @Override
        public boolean hasInterest(String subject) {
            return interest(node, subject);
        }

        @Override
        public InternalSubscription watchInterest(String subject, InterestWatcher watcher) {
            Watch watch = new Watch(node, subject, watcher);
            watches.add(watch);
            watcher.onInterest(interest(node, subject));
            return () -> watches.remove(watch);
        }

        @Override
        public void flush() {}

        @Override
        public boolean hasSystemInterest(String suffix) {
            return hearsSystemEvents.test(node);
        }

        @Override
        public boolean publishSystemEvent(String suffix, byte[] payload) {
            if (!hearsSystemEvents.test(node)) {
                return false;
            }
            systemEvents.add(TestingSimNode.Message.of(new TestingMessage(suffix, null, new byte[0], payload)));
            auditReader(node).heard(systemEvents.getLast());
            return true;
        }

        @Override
        public InternalSubscription subscribeSystem(String suffix, InternalHandler handler) {
            return auditReader(node).subscribe(handler);
        }
    }
}
