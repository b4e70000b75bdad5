package io.penstock.broker.trace;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Management;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.system.ServerInfo;
import io.penstock.broker.tracing.MessageTrace;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.tracing.TraceHeaders;
import io.penstock.broker.tracing.TraceSampling;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Starts the trace of a message that enters this node. The event is sent when the router takes its envelope back. */
public final class MessageTraces {
    /** The longest destination; a longer one would not fit the control lines of other servers. */
    private static final int MAX_DESTINATION_BYTES = 1024;

    private static final AtomicLong SEQUENCE = new AtomicLong();

    /** What the caller does with the message. */
    public sealed interface Verdict {
        /** Route it; it may have a trace now. */
        record Route() implements Verdict {}

        /** Drop it: it was only to be traced, and cannot be. */
        record Drop() implements Verdict {}

        /** Drop it and report a permissions violation for the destination; only for a client. */
        record Denied(String destination) implements Verdict {}
    }

    private MessageTraces() {}

    /** Whether {@link #start} is worth calling. It allocates nothing. */
    public static boolean mayAsk(Envelope message) {
        Slice headers = message.content().headers();
        return !headers.isEmpty()
                && TraceHeaders.mayAsk(
                        headers.bytes(),
                        headers.offset(),
                        headers.length(),
                        message.account().traceSampling() != null);
    }

    /** @param mayPublish the sender's permissions, which must cover the destination */
    public static Verdict start(NodeState node, Envelope message, Peer from, Predicate<String> mayPublish) {
        TraceHeaders headers = TraceHeaders.read(message.headers());
        Account account = message.account();
        String asked = headers.destination();
        TraceSampling sampling = account.traceSampling();
        if (asked == null ? sampling == null || !headers.isSampled() : asked.equals(TraceHeaders.DISABLED)) {
            return new Verdict.Route();
        }
        String destination = asked == null ? sampling.destination() : asked;
        if (destination.length() > MAX_DESTINATION_BYTES || !Subjects.isValidLiteral(destination)) {
            return untraced(message, headers);
        }
        boolean allowed = !isReserved(account, destination) && mayPublish.test(destination);
        if (asked != null && !allowed && from.kind() == Peer.Kind.CLIENT) {
            return new Verdict.Denied(destination);
        }
        boolean passedOver = asked == null
                && from.kind() == Peer.Kind.CLIENT
                && ThreadLocalRandom.current().nextInt(100) >= sampling.percent();
        if (!allowed || passedOver || account.restriction().stopsPublishing()) {
            return untraced(message, headers);
        }
        ObjectNode server =
                ServerInfo.describe(node.identity(), node.options(), SEQUENCE.incrementAndGet(), Instant.now());
        MessageTrace.Ingress ingress = new MessageTrace.Ingress(
                from,
                account.name(),
                message.route(),
                headers,
                message.content().length());
        message.startTrace(MessageTrace.start(
                server, ingress, destination, account.memory().subscriptions(), (block, body) -> {
                    InternalClient client = account.internalClient(ConnectionKind.ACCOUNT);
                    client.publish(Authority.DATA, destination, null, block, body);
                    client.flush();
                }));
        return new Verdict.Route();
    }

    private static Verdict untraced(Envelope message, TraceHeaders headers) {
        message.endTrace();
        return headers.isOnly() ? new Verdict.Drop() : new Verdict.Route();
    }

    /** An event has no sender whom the server's own services could audit or limit, so it must not reach them. */
    private static boolean isReserved(Account account, String subject) {
        return subject.startsWith("_GR_.")
                || Management.isApi(subject)
                || Management.isInbox(subject)
                || (subject.startsWith("$NRG.") && !account.isSystem());
    }
}
