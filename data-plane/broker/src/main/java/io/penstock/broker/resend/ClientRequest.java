package io.penstock.broker.resend;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.pull.PullTicket;
import io.penstock.broker.routing.AbsentStreams;
import io.penstock.broker.routing.AuthorityRules;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.LeaderRouter;
import io.penstock.broker.routing.Origin;
import io.penstock.broker.routing.Router;
import io.penstock.broker.routing.RoutingAccount;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.tracing.TraceHeaders;
import io.penstock.broker.transport.Slice;
import java.util.Arrays;
import java.util.function.Consumer;

/** A copy of a client's request, with what is needed to route it again. */
final class ClientRequest extends OpenRequest {
    /** The heap that a request takes beside its subjects and content. */
    private static final int OVERHEAD_BYTES = 320;

    private static final byte[] PULL = Connection.PULL_PREFIX.getBytes(US_ASCII);
    private static final byte[] ATOMIC_BATCH = "\r\nNats-Batch-Id:".getBytes(US_ASCII);
    private static final byte[] REQUEST_INFO = "\r\nNats-Request-Info:".getBytes(US_ASCII);
    private static final byte[] LINE_END = "\r\n".getBytes(US_ASCII);
    private static final byte[] FAST_BATCH = ".$FI".getBytes(US_ASCII);
    private static final byte[] IMPORTED_REPLY = "_R_.".getBytes(US_ASCII);
    private static final byte[] NAK = "-".getBytes(US_ASCII);
    private static final byte[] NEXT = "+NXT".getBytes(US_ASCII);
    private static final byte[] BATCH_GET = "\"batch\"".getBytes(US_ASCII);
    private static final byte[] MULTI_GET = "\"multi_last\"".getBytes(US_ASCII);

    private final StreamSender sender;
    private final Origin origin;
    private final RoutingAccount account;
    private final Authority authority;
    private final boolean untrustedReply;
    private final int batchMark;
    private final String subject;
    private final String reply;
    private byte[] headers;
    private byte[] payload;

    /** Null unless it is a pull that the client's node follows. */
    private final PullTicket pull;

    /** Whether a subscriber, an import or another site got it, and may answer. */
    volatile boolean reachedOthers;

    /** Whether it is another account's or a stream's message, whose publisher does not wait for this stream. */
    boolean isCopy;

    ClientRequest(StreamSender sender, Envelope message, RequestId.Kind kind, Policy policy) {
        super(
                kind,
                policy,
                bytesOf(message) - (policy == Policy.UNKEPT ? message.content().length() : 0));
        this.sender = sender;
        this.origin = message.source();
        this.account = message.account();
        this.authority = message.authority();
        this.untrustedReply = message.hasUntrustedReply();
        this.batchMark = message.batchMark();
        this.subject = message.route();
        this.reply = message.reply();
        this.headers = policy == Policy.UNKEPT ? AnswerBatch.NOTHING : untracedHeaders(message);
        this.payload = policy == Policy.UNKEPT ? AnswerBatch.NOTHING : message.payload();
        this.pull = message.pull();
    }

    /** The trace ends with the first routing. */
    private static byte[] untracedHeaders(Envelope message) {
        return message.trace() == null
                ? message.headers()
                : HeaderBlock.with(message.headers(), TraceHeaders.DESTINATION, TraceHeaders.DISABLED);
    }

    static int bytesOf(Envelope message) {
        return OVERHEAD_BYTES
                + message.subjectSlice().length()
                + message.replySlice().length()
                + message.content().length();
    }

    static RequestId.Kind kindOf(Envelope message) {
        return LeaderRouter.isPublish(message) ? kindOfPublish(message) : kindOfRequest(message);
    }

    static RequestId.Kind kindOfPublish(Envelope message) {
        return isInBatch(message) ? RequestId.Kind.BATCH : RequestId.Kind.PUBLISH;
    }

    private static RequestId.Kind kindOfRequest(Envelope message) {
        if (AuthorityRules.isAck(message.subjectSlice())) {
            return RequestId.Kind.ACK;
        }
        return message.subjectSlice().startsWith(PULL) ? RequestId.Kind.PULL : RequestId.Kind.GET;
    }

    /** A batch lives in its leader's memory. A repeated nak or batched get would deliver messages twice. */
    static Policy policyOf(Envelope message, RequestId.Kind kind) {
        Slice body = message.content().payloadInArray();
        return switch (kind) {
            case BATCH -> Policy.AT_MOST_ONCE;
            case ACK ->
                body == null || body.startsWith(NAK) || body.startsWith(NEXT) ? Policy.AT_MOST_ONCE : Policy.REPEATABLE;
            case GET ->
                body == null || hasField(body, BATCH_GET) || hasField(body, MULTI_GET)
                        ? Policy.AT_MOST_ONCE
                        : Policy.REPEATABLE;
            case PUBLISH, PULL -> Policy.REPEATABLE;
        };
    }

    /** It must be true for every message that the stream treats as part of a batch, because those get no numbered answer. */
    private static boolean isInBatch(Envelope message) {
        Slice headers = message.content().headers();
        Slice reply = message.replySlice();
        if (endOf(reply, FAST_BATCH, Math.max(0, reply.length() - FAST_BATCH.length)) >= 0
                || endOf(headers, ATOMIC_BATCH, 0) >= 0) {
            return true;
        }
        // A service import moves the reply subject of a fast batch into a header.
        int info = reply.startsWith(IMPORTED_REPLY) ? endOf(headers, REQUEST_INFO, 0) : -1;
        int suffix = info < 0 ? -1 : endOf(headers, FAST_BATCH, info);
        int lineEnd = suffix < 0 ? -1 : endOf(headers, LINE_END, info);
        return suffix >= 0 && (lineEnd < 0 || suffix < lineEnd);
    }

    /** Whether a colon follows the quoted name somewhere in the JSON text. */
    private static boolean hasField(Slice json, byte[] name) {
        for (int at = endOf(json, name, 0); at >= 0; at = endOf(json, name, at)) {
            while (at < json.length() && Character.isWhitespace(json.at(at))) {
                at++;
            }
            if (at < json.length() && json.at(at) == ':') {
                return true;
            }
        }
        return false;
    }

    /** The index after the first occurrence of {@code part} that begins at {@code from} or later, or -1. */
    private static int endOf(Slice text, byte[] part, int from) {
        byte[] bytes = text.bytes();
        int last = text.offset() + text.length() - part.length;
        for (int at = text.offset() + from; at <= last; at++) {
            if (bytes[at] == part[0] && Arrays.equals(bytes, at, at + part.length, part, 0, part.length)) {
                return at - text.offset() + part.length;
            }
        }
        return -1;
    }

    @Override
    protected boolean isOfClosedConnection() {
        return origin instanceof Origin.Client client && client.socket().isClosing();
    }

    @Override
    protected void send(RequestId id) {
        if (pull != null && id.repeated()) {
            byte[] unserved = pull.unservedBody();
            if (unserved == null) {
                sender.answerHere(id, AnswerBatch.Outcome.DONE);
                return;
            }
            headers = pull.withReceived(headers);
            payload = unserved;
        }
        withEnvelope(message -> sender.resend(message, id));
    }

    @Override
    protected void route() {
        if (policy == Policy.UNKEPT) {
            refuse();
            return;
        }
        withEnvelope(message -> {
            if (pull != null) {
                pull.sent(null);
            }
            if (!sender.routeByInterest(message)) {
                refuse(message);
            }
        });
    }

    /** Nobody takes it. On the sender's thread. */
    void refuse(Envelope message) {
        if (pull == null || (!reachedOthers && ((Origin.Client) origin).client().pullUnrouted(message))) {
            refuse();
        }
    }

    @Override
    protected void leftQueue() {
        if (pull != null) {
            pull.leftQueue();
        }
    }

    private void withEnvelope(Consumer<Envelope> use) {
        Router router = sender.router();
        Envelope message = router.begin();
        if (message == null) {
            return;
        }
        try {
            message.open(origin, account, authority);
            message.setUntrustedReply(untrustedReply);
            message.batch.set(batchMark);
            message.setSubject(subject);
            message.setReply(reply);
            message.content().set(headers, payload);
            message.setPull(pull);
            use.accept(message);
        } finally {
            router.end(message);
        }
    }

    @Override
    protected int dropPayload() {
        int length = payload.length;
        payload = null;
        return length;
    }

    @Override
    protected boolean awaitsAck() {
        return kind == RequestId.Kind.PUBLISH && hasWaitingPublisher();
    }

    private boolean hasWaitingPublisher() {
        return kind.isPublish() && reply != null && !isCopy;
    }

    @Override
    protected void giveUp() {
        if (kind == RequestId.Kind.GET && policy == Policy.REPEATABLE) {
            // Its client may repeat it, whatever a leader has done.
            refuse();
        } else {
            fail(PublishFailure.UNCONFIRMED);
        }
    }

    /** Returns false if it is no publish whose client waits. Any thread. */
    boolean fail(PublishFailure failure) {
        if (hasWaitingPublisher()) {
            failure.send(account.internalClient(ConnectionKind.JETSTREAM), reply);
        }
        return hasWaitingPublisher();
    }

    @Override
    protected void refuse() {
        if (hasWaitingPublisher() && AbsentStreams.wouldAnswer(account, subject)) {
            fail(PublishFailure.NOT_TAKEN);
        } else if (reply != null && !reachedOthers) {
            account.internalClient(ConnectionKind.JETSTREAM).noResponders(subject, reply);
        }
    }

    @Override
    protected void answer(byte[] answerHeaders, byte[] answerPayload) {
        account.internalClient(ConnectionKind.JETSTREAM).publish(reply, null, answerHeaders, answerPayload);
    }
}
