package io.penstock.broker.client;

import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.MqttMarks;
import io.penstock.broker.trace.MessageTraces;
import io.penstock.broker.tracing.Peer;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.ErrorText;
import io.penstock.protocol.ProtocolParser;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Passes a parsed PUB to {@link Publisher}, and adds traces, +OK and "no responders". On the connection's loop. */
final class NatsPublisher implements Consumer<byte[]> {
    private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] API = "$JS.API.".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ACK = "$JS.ACK.".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES_PER_WORK_UNIT = 128;

    private final ClientConnection connection;
    private final ProtocolParser parsed;
    private final Publisher publisher;
    private final Predicate<String> imported;

    NatsPublisher(ClientConnection connection, ProtocolParser parsed) {
        this.connection = connection;
        this.parsed = parsed;
        this.publisher = connection.publisher;
        this.imported = subject -> publisher.account().graph().importsService(subject);
    }

    @Override
    public void accept(byte[] input) {
        int size = parsed.contentLength();
        publisher.count(size);
        Envelope message = publisher.open();
        if (message == null) {
            return;
        }
        try {
            message.setSubject(input, parsed.subjectOffset(), parsed.subjectLength(), parsed.subjectHash());
            message.replySlice().set(input, parsed.replyOffset(), parsed.replyLength());
            if (size > connection.login.maxPayload()) {
                int limit = connection.login.maxPayload();
                refuseSize(message, ErrorText.tooLarge(message.subject(), size, limit), limit);
                return;
            }
            if (parsed.headerLength() > Content.MAX_HEADER_BYTES) {
                String error = ErrorText.headersTooLarge(message.subject(), parsed.headerLength());
                refuseSize(message, error, Content.MAX_HEADER_BYTES);
                return;
            }
            connection.lane.spend(parsed.headerLength() / HEADER_BYTES_PER_WORK_UNIT);
            int tail = parsed.isTailCanonical() ? parsed.tailOffset() : -1;
            message.content().setParsed(input, parsed.contentOffset(), parsed.headerLength(), size, tail);
            MqttMarks.clearAll(message.content().headers());
            if (parsed.isPayloadInSource()) {
                message.content().leaveIn(connection.lane.readBuffer());
            }
            if ((!MessageTraces.mayAsk(message) || startTrace(message))
                    && publisher.admit(message) == Publisher.Verdict.ROUTE) {
                route(message);
            }
        } finally {
            publisher.end(message);
        }
    }

    /** The reply of a permitted publish to a stream gets an error too, so that its publisher does not time out. */
    private void refuseSize(Envelope message, String error, int limit) {
        connection.refuse(error);
        if (!message.replySlice().isEmpty()
                && publisher.account().jetStream() != null
                && !message.subjectSlice().startsWith(API)
                && publisher.admit(message) == Publisher.Verdict.ROUTE) {
            connection
                    .context
                    .jetStream()
                    .publishTooLarge(publisher.account(), message.subject(), message.reply(), limit);
        }
    }

    private void route(Envelope message) {
        ConnectRequest request = connection.request();
        if (request.pedantic() && !Subjects.isValidLiteral(message.subject())) {
            connection.send(ErrorText.line(ErrorText.INVALID_PUBLISH));
        }
        if (request.verbose()) {
            connection.send(OK);
        }

        if (connection.workerHolds.charged() > 0 && message.subjectSlice().startsWith(ACK)) {
            connection.workerHolds.answered(message.subject(), message.payload());
        }
        if (connection.acks != null && !message.replySlice().isEmpty()) {
            connection.acks.mark(message.subjectSlice(), message.content(), imported);
        }
        if (!message.replySlice().isEmpty()) {
            connection.pulls.note(message);
        }
        boolean asks = !message.replySlice().isEmpty() && !AuthorityRules.isPull(message);
        int key = asks ? connection.lastAnswers.asked(message.replySlice()) : 0;
        int receivers = publisher.route(message);
        if (receivers == 0) {
            if (asks) {
                connection.lastAnswers.unanswerable(key);
            }
            publisher.countUnrouted(message.subjectSlice());
            if (message.pull() != null) {
                connection.pulls.unrouted(message);
            }
        }
        if (receivers == 0 && !message.replySlice().isEmpty() && !refuseJetStream(message) && request.noResponders()) {
            String reply = connection.subscriptions.withoutAlias(message.reply());
            connection.sendStatus(reply, "NATS/1.0 503\r\nNats-Subject: " + message.subject() + "\r\n\r\n");
        }
    }

    /** Only behind routing: an account without JetStream may import the API of another. */
    private boolean refuseJetStream(Envelope message) {
        LocalAccount account = publisher.account();
        if (account.jetStream() != null || !message.subjectSlice().startsWith(API)) {
            return false;
        }
        // An account that imports the account info uses another's JetStream: what it does not import has no responder.
        if (account.graph().importsService("$JS.API.INFO")) {
            return false;
        }
        byte[] refusal = connection.context.jetStream().refusal(message.subject());
        if (refusal == null) {
            return false;
        }
        InternalClient client = account.internalClient(ConnectionKind.JETSTREAM);
        client.publish(message.reply(), null, new byte[0], refusal);
        client.flush();
        return true;
    }

    /** Whether the message goes on; it may have a trace then. */
    private boolean startTrace(Envelope message) {
        Peer peer =
                new Peer(Peer.Kind.CLIENT, connection.id(), connection.request().name());
        MessageTraces.Verdict verdict =
                MessageTraces.start(connection.context.node(), message, peer, publisher::mayTraceTo);
        if (verdict instanceof MessageTraces.Verdict.Denied denied) {
            connection.refuse(ErrorText.publishDenied(denied.destination()));
        } else if (verdict instanceof MessageTraces.Verdict.Drop
                && connection.request().verbose()) {
            connection.send(OK);
        }
        return verdict instanceof MessageTraces.Verdict.Route;
    }
}
