package io.penstock.broker.account;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Management;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.options.TraceOptions;
import io.penstock.broker.ratelimit.Rate;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.trace.ProtocolTrace;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Lanes;
import io.penstock.protocol.Subjects;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntBiFunction;

/** A part of the server as a client of one account. */
final class AccountClient implements InternalClient {
    private static final String JETSTREAM_PREFIX = "$JS.";

    private final AccountContext context;
    private final Lanes lanes;
    private final LocalAccount account;
    private final Origin.Internal origin;

    AccountClient(AccountContext context, LocalAccount account, Origin.Internal origin) {
        this.context = context;
        this.lanes = context.routers().lanes();
        this.account = account;
        this.origin = origin;
    }

    @Override
    public String account() {
        return account.name();
    }

    @Override
    public List<String> exportsBelow(String prefix) {
        return account.exportedSubjects().entrySet().stream()
                .filter(export -> export.getKey().startsWith(prefix))
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public void countWrite(long bytes) {
        account.countWrite(bytes);
    }

    @Override
    public long paceDelivery(long bytes) {
        return account.rateLimiter().delivered(bytes);
    }

    @Override
    public long egressRate() {
        return account.rateLimiter().limit(Rate.EGRESS_BYTES);
    }

    @Override
    public long maxConnections() {
        return account.limits().maxConnections();
    }

    @Override
    public InternalSubscription subscribe(String pattern, InternalHandler handler) {
        return subscribeQueue(pattern, null, handler);
    }

    @Override
    public InternalSubscription subscribeQueue(String pattern, String queue, InternalHandler handler) {
        MessageTarget target = new HandlerTarget(handler);
        // Streams, mirrors and sources take in what the account imports; JetStream's own requests and their replies
        // stay in the account.
        boolean listed = origin.kind() == ConnectionKind.JETSTREAM
                && (!pattern.startsWith(JETSTREAM_PREFIX)
                        || pattern.startsWith("$JS.M.")
                        || pattern.startsWith("$JS.S."))
                && !Management.isInbox(pattern);
        Subscription subscription = account.subscribe(
                pattern, queue, target, listed ? SubscriptionTarget.Scope.IMPORTS : SubscriptionTarget.Scope.CLUSTER);
        return subscription::remove;
    }

    @Override
    public InternalSubscription subscribeLocal(String pattern, InternalHandler handler) {
        Subscription subscription = account.subscribeLocal(pattern, null, message -> {
            handler.onMessage(message);
            return 1;
        });
        return subscription::remove;
    }

    @Override
    public boolean publish(String subject, String reply, byte[] headers, byte[] payload) {
        return deliver(subject, subject, reply, headers, payload);
    }

    @Override
    public boolean publish(Authority authority, String subject, String reply, byte[] headers, byte[] payload) {
        return publish(authority, subject, subject, reply, headers, payload);
    }

    @Override
    public void republish(String subject, String reply, byte[] headers, byte[] payload) {
        send(Authority.DATA, Recipient.ANY, subject, subject, reply, headers, payload, Content::set, Router::republish);
    }

    @Override
    public boolean deliver(String route, String subject, String reply, byte[] headers, byte[] payload) {
        return publish(Authority.REPLY, route, subject, reply, headers, payload);
    }

    private boolean publish(
            Authority authority, String route, String subject, String reply, byte[] headers, byte[] payload) {
        return send(authority, Recipient.ANY, route, subject, reply, headers, payload, Content::set, Router::route)
                == Outcome.RECEIVED;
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
        ByteBuffer head = ByteBuffer.wrap(headers);
        return send(authority, recipient, route, subject, reply, head, payload, Content::set, Router::route);
    }

    @Override
    public boolean deliver(String route, String subject, String reply, ByteBuffer headers, ByteBuffer payload) {
        return send(
                        Authority.REPLY,
                        Recipient.ANY,
                        route,
                        subject,
                        reply,
                        headers,
                        payload,
                        Content::set,
                        Router::route)
                == Outcome.RECEIVED;
    }

    @Override
    public boolean publishSystemEvent(String suffix, byte[] payload) {
        Account system = context.system().get();
        String subject = systemSubject(suffix);
        return system != null
                && system.internalClient(origin.kind()).publish(Authority.DATA, subject, null, new byte[0], payload);
    }

    @Override
    public boolean hasSystemInterest(String suffix) {
        Account system = context.system().get();
        return system != null && system.hasInterest(systemSubject(suffix));
    }

    @Override
    public InternalSubscription subscribeSystem(String suffix, InternalHandler handler) {
        Account system = context.system().get();
        return system == null
                ? () -> {}
                : system.internalClient(origin.kind()).subscribe(systemSubject(suffix), handler);
    }

    private String systemSubject(String suffix) {
        return "$SYS.ACCOUNT." + Subjects.fromUtf8(account.name()) + "." + suffix;
    }

    private record HandlerTarget(InternalHandler handler) implements MessageTarget {
        @Override
        public int deliver(RoutedMessage message) {
            handler.onMessage(message);
            return 1;
        }

        @Override
        public boolean takesTraces() {
            return isStream();
        }

        @Override
        public boolean isStream() {
            return handler instanceof StreamHandler;
        }

        @Override
        public boolean stores() {
            return isStream() || handler instanceof CopyHandler;
        }
    }

    /** Sets the content of a message from arrays or from buffers. */
    private interface Filler<T> {
        void fill(Content content, T headers, T payload);
    }

    private <T> Outcome send(
            Authority authority,
            long recipient,
            String route,
            String subject,
            String reply,
            T headers,
            T payload,
            Filler<T> filler,
            ToIntBiFunction<Router, Envelope> routing) {
        Lane lane = lanes.enter();
        Router router = context.routers().of(lane);
        Envelope message = router.begin();
        try {
            if (message == null) {
                return Outcome.NO_RECEIVER;
            }
            message.open(origin, account, authority);
            message.setRecipient(recipient);
            message.setSubject(route);
            message.setReply(reply);
            if (!subject.equals(route)) {
                message.show(subject);
            }
            filler.fill(message.content(), headers, payload);
            TraceOptions trace = context.node().options().trace();
            if (trace.system()) {
                ProtocolTrace.published(trace, origin.kind(), message);
            }
            int withheld = router.withheld();
            if (routing.applyAsInt(router, message) > 0) {
                return Outcome.RECEIVED;
            }
            return router.withheld() == withheld ? Outcome.NO_RECEIVER : Outcome.WITHHELD;
        } finally {
            if (message != null) {
                router.end(message);
            }
            lanes.leave(lane);
        }
    }

    @Override
    public StreamSubjects streamFor(String subject) {
        return account.streamFor(subject);
    }

    @Override
    public boolean hasInterest(String subject) {
        return account.hasInterest(subject);
    }

    @Override
    public boolean hasSubscription(String subject) {
        return account.graph().hasSubscription(subject);
    }

    @Override
    public boolean hasReceiver(String subject, String group) {
        return account.graph().hasReceiver(subject, group);
    }

    @Override
    public InternalSubscription watchReceivers(String subject, String group, InterestWatcher watcher) {
        return account.graph().watchReceivers(subject, group, watcher);
    }

    @Override
    public boolean answersProbes(String subject) {
        return hasSubscription(subject);
    }

    @Override
    public InternalSubscription watchInterest(String subject, InterestWatcher watcher) {
        return account.graph().watch(subject, watcher);
    }

    @Override
    public void flush() {
        lanes.flush();
    }
}
