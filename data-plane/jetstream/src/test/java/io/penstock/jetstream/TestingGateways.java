package io.penstock.jetstream;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.region.RegionSubjects;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Routing between regions of one node each, in virtual time, by the broker's rules: accounts apart, queue members of the
 * sender's region first, and no API request across.
 */
public final class TestingGateways {
    public static final long LATENCY = 20_000_000L;

    private record Sub(
            String region, String account, String pattern, String queue, InternalClient.InternalHandler handler) {}

    private record Watch(Client client, String subject, InternalClient.InterestWatcher watcher) {}

    /** Regions whose gateways are down. */
    private final Set<String> cut = new HashSet<>();

    /** Regions whose gateways seem up and carry nothing. */
    public final Set<String> silent = new HashSet<>();

    /** Whether the gateways that are down have an open connection, as during a slow handshake. */
    public boolean connecting;

    /** Whether the system account's messages are dropped, so that regions do not learn of each other's streams. */
    public boolean systemSilent;

    /** The streams that hear nothing from their standbys. */
    public final Set<String> deaf = new HashSet<>();

    /** Whether streams store dead letters without their senders hearing of it. */
    public boolean unconfirmedLetters;

    /** Counts down the messages of a megabyte or more between regions; the one that reaches 0 is lost. */
    public int largeUntilLoss;

    /** Delays each message by its size. */
    public long nanosPerByte;

    /** The payloads of account A that went from one region to another. */
    public long carriedBytes;

    /** The stream that takes every subject, or null. */
    public StreamSubjects taker;

    /** Told when gateways come up. */
    public final List<Runnable> listeners = new ArrayList<>();

    private final GroupLoop loop;
    private final List<Sub> subs = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();

    TestingGateways(GroupLoop loop) {
        this.loop = loop;
    }

    public InternalClient client(String region, String account) {
        return new Client(region, account);
    }

    public void cut(String region) {
        changing(() -> cut.add(region));
    }

    public void heal() {
        silent.clear();
        changing(cut::clear);
        listeners.forEach(Runnable::run);
    }

    boolean connected(String one, String other) {
        return one.equals(other) || (!cut.contains(one) && !cut.contains(other));
    }

    private void changing(Runnable change) {
        List<Watch> watched = List.copyOf(watches);
        List<Boolean> before =
                watched.stream().map(w -> w.client.hasInterest(w.subject)).toList();
        change.run();
        for (int i = 0; i < watched.size(); i++) {
            Watch watch = watched.get(i);
            boolean now = watch.client.hasInterest(watch.subject);
            if (now != before.get(i) && watches.contains(watch)) {
                watch.watcher.onInterest(now);
            }
        }
    }

    private final class Client implements InternalClient {
        private final String region;
        private final String account;

        Client(String region, String account) {
            this.region = region;
            this.account = account;
        }

        @Override
        public String account() {
            return account;
        }

        @Override
        public StreamSubjects streamFor(String subject) {
            return taker;
        }

        @Override
        public InternalSubscription subscribe(String pattern, InternalHandler handler) {
            return subscribeQueue(pattern, "", handler);
        }

        @Override
        public InternalSubscription subscribeQueue(String pattern, String queue, InternalHandler handler) {
            Sub sub = new Sub(region, account, pattern, queue, handler);
            changing(() -> subs.add(sub));
            return () -> changing(() -> subs.remove(sub));
        }

        private List<Sub> matching(String subject) {
            return subs.stream()
                    .filter(sub -> sub.account.equals(account) && Subjects.matches(sub.pattern, subject))
                    .filter(sub -> sub.region.equals(region)
                            || (connected(region, sub.region)
                                    && !RegionSubjects.staysInside(subject)
                                    && !RegionSubjects.staysInside(sub.pattern)))
                    .sorted(Comparator.comparing(sub -> !sub.region.equals(region)))
                    .toList();
        }

        @Override
        public boolean publish(String subject, String reply, byte[] headers, byte[] payload) {
            return deliver(subject, subject, reply, headers, payload);
        }

        @Override
        public boolean deliver(String route, String subject, String reply, byte[] headers, byte[] payload) {
            String asked = LetterCalls.streamAskedBy(subject, reply);
            if (asked != null && payload.length > 2 && payload[0] == 'F' && deaf.contains(asked)) {
                return true;
            }
            Set<String> queues = new HashSet<>();
            List<Sub> receivers = matching(route);
            String replyTo = unconfirmedLetters && asked != null && payload[0] == 'S' ? reply + ".lost" : reply;
            TestingMessage message = new TestingMessage(
                    subject,
                    replyTo,
                    headers.clone(),
                    payload.clone(),
                    () -> ReadPause.NONE,
                    account,
                    PublishRights.ALL);
            for (Sub sub : receivers) {
                if (!sub.queue.isEmpty() && !queues.add(sub.queue)) {
                    continue;
                }
                if (sub.region.equals(region)) {
                    sub.handler.onMessage(message);
                } else if (!silent.contains(region)
                        && !silent.contains(sub.region)
                        && (payload.length < 1 << 20 || --largeUntilLoss != 0)
                        && !(systemSilent && account.equals("SYS"))) {
                    carriedBytes += account.equals("A") ? payload.length : 0;
                    loop.schedule(LATENCY + nanosPerByte * payload.length, () -> {
                        if (subs.contains(sub) && connected(region, sub.region)) {
                            sub.handler.onMessage(message);
                        }
                    });
                }
            }
            return !receivers.isEmpty();
        }

        @Override
        public boolean hasInterest(String subject) {
            return !matching(subject).isEmpty();
        }

        @Override
        public InternalSubscription watchInterest(String subject, InterestWatcher watcher) {
            Watch watch = new Watch(this, subject, watcher);
            watches.add(watch);
            watcher.onInterest(hasInterest(subject));
            return () -> watches.remove(watch);
        }

        @Override
        public void flush() {}

        @Override
        public boolean publishSystemEvent(String suffix, byte[] payload) {
            return true;
        }
    }
}
