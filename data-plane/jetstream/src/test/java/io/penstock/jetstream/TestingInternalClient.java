package io.penstock.jetstream;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.protocol.Subjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Routing of one account inside the test's own thread. */
public final class TestingInternalClient implements InternalClient {
    private record Sub(String pattern, String queue, InternalHandler handler) {}

    private record Watch(String subject, InterestWatcher watcher) {}

    private final String account;
    /** What went to the system account, each with the end of its subject. */
    public final List<TestingSimNode.Message> systemEvents = new ArrayList<>();

    public final TestingAuditReader auditReader = new TestingAuditReader();

    private final List<Sub> subs = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();

    /** What a handler gets when it pauses the publisher. */
    public Supplier<ReadPause> pauses = () -> ReadPause.NONE;

    /** The account of whoever publishes; another one stands for an import. */
    public String sender;

    public PublishRights rights = PublishRights.ALL;

    /** If set, the publisher in place of {@link #sender} and {@link #rights}. */
    public MessageOrigin origin;

    /** If set, messages with headers are traced. */
    public StreamTrace trace;

    /** A subject that no subscriber may receive, or null. */
    public String withheld;

    /** The stream that takes any subject, or null. */
    public StreamSubjects taker;

    /** The prefix of the account's only export, or null. */
    public final Map<String, String> exported = new HashMap<>();

    /** Bytes a second, without a burst; -1 for no limit. */
    public long egressRate = -1;

    public long writeBytes;

    public TestingInternalClient(String account) {
        this.account = account;
        this.sender = account;
    }

    @Override
    public String account() {
        return account;
    }

    @Override
    public void countWrite(long bytes) {
        writeBytes += bytes;
    }

    @Override
    public long paceDelivery(long bytes) {
        return egressRate < 0 ? 0 : bytes * 1_000_000_000L / egressRate;
    }

    @Override
    public long egressRate() {
        return egressRate;
    }

    @Override
    public StreamSubjects streamFor(String subject) {
        return taker;
    }

    @Override
    public List<String> exportsBelow(String prefix) {
        return exported.keySet().stream()
                .filter(subject -> subject.startsWith(prefix))
                .map(exported::get)
                .toList();
    }

    @Override
    public InternalSubscription subscribe(String pattern, InternalHandler handler) {
        return subscribeQueue(pattern, "", handler);
    }

    @Override
    public InternalSubscription subscribeQueue(String pattern, String queue, InternalHandler handler) {
        Sub sub = new Sub(pattern, queue, handler);
        changing(() -> subs.add(sub));
        return () -> changing(() -> subs.remove(sub));
    }

    private synchronized void changing(Runnable change) {
        List<Boolean> before = watches.stream().map(w -> hasInterest(w.subject)).toList();
        List<Watch> watched = List.copyOf(watches);
        change.run();
        for (int i = 0; i < watched.size(); i++) {
            boolean now = hasInterest(watched.get(i).subject);
            if (now != before.get(i)) {
                watched.get(i).watcher.onInterest(now);
            }
        }
    }

    @Override
    public boolean publish(String subject, String reply, byte[] headers, byte[] payload) {
        return deliver(subject, subject, reply, headers, payload);
    }

    @Override
    public boolean deliver(String route, String subject, String reply, byte[] headers, byte[] payload) {
        boolean any = false;
        List<String> queues = new ArrayList<>();
        for (Sub sub : List.copyOf(subs)) {
            if (!Subjects.matches(sub.pattern, route) || (!sub.queue.isEmpty() && queues.contains(sub.queue))) {
                continue;
            }
            queues.add(sub.queue.isEmpty() ? " " : sub.queue);
            any = true;
            sub.handler.onMessage(
                    new TestingMessage(subject, reply, headers, payload, pauses, sender, rights).from(origin, trace));
        }
        return any;
    }

    @Override
    public Outcome offer(
            Authority authority,
            long recipient,
            String route,
            String subject,
            String reply,
            byte[] headers,
            ByteBuffer payload) {
        return subject.equals(withheld)
                ? Outcome.WITHHELD
                : InternalClient.super.offer(authority, recipient, route, subject, reply, headers, payload);
    }

    @Override
    public boolean hasInterest(String subject) {
        return subs.stream().anyMatch(s -> Subjects.matches(s.pattern, subject));
    }

    @Override
    public InternalSubscription watchInterest(String subject, InterestWatcher watcher) {
        Watch watch = new Watch(subject, watcher);
        watches.add(watch);
        watcher.onInterest(hasInterest(subject));
        return () -> unwatch(watch);
    }

    private synchronized void unwatch(Watch watch) {
        watches.remove(watch);
    }

    @Override
    public void flush() {}

    @Override
    public boolean publishSystemEvent(String suffix, byte[] payload) {
        systemEvents.add(TestingSimNode.Message.of(new TestingMessage(suffix, null, new byte[0], payload)));
        auditReader.heard(systemEvents.getLast());
        return auditReader.subscribed;
    }

    @Override
    public boolean hasSystemInterest(String suffix) {
        return auditReader.subscribed;
    }

    @Override
    public InternalSubscription subscribeSystem(String suffix, InternalHandler handler) {
        return auditReader.subscribe(handler);
    }

    public int subscriptions() {
        return subs.size();
    }
}
