package io.penstock.broker.routing;

import io.penstock.broker.Account;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.internal.StreamTrace;
import io.penstock.broker.pull.PullTicket;
import io.penstock.broker.sharing.HeaderBlock;
import io.penstock.broker.tracing.MessageTrace;
import io.penstock.broker.tracing.TraceHeaders;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Slice;
import io.penstock.broker.transport.SocketConnection;
import io.penstock.protocol.SubjectHash;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * A message on its way, described by slices of arrays that belong to others. Each router has one for each depth of
 * forwarding and reuses it; owned by the lane's thread.
 */
public final class Envelope implements RoutedMessage {
    private final Router router;
    private final Slice subject = new Slice();
    private final Slice reply = new Slice();
    private final Content content = new Content();
    private final QueueNames queues = new QueueNames();
    private final QueueChoices choices = new QueueChoices();
    public final BatchMark batch = new BatchMark();

    /** What receivers are shown instead of the subject that it is routed by; empty for that subject. */
    private final Slice shown = new Slice();

    /** The cluster behind the leaf link by which it entered this account; empty for other messages. */
    private final Slice leafCluster = new Slice();

    /** The length of a reply subject that is hidden at the moment, else 0. */
    private int hiddenReplyLength;

    private RepublishReply.Audience hiddenAudience;

    private RoutingAccount account;
    private Origin source;
    private Authority authority;

    /** Whether its sender is not known to have the right to publish to its reply subject. */
    private boolean untrustedReply;

    /** See {@link Recipient}. */
    private long recipient;

    private int moveMark;
    private int subjectHash;
    private String subjectText;

    /** Whether it came through a service import, so that even the publisher itself may receive it. */
    private boolean forwarded;

    /** Whether a mapping changed its subject after a leaf node had chosen the queue groups. */
    private boolean mapped;

    /** Whether it entered this account over a gateway, on this node or another of the cluster. */
    private boolean fromRegion;

    /** Whether tenants must not see it. */
    private boolean hidden;

    /** Whether a part of it would break the lines of the wire; such a message reaches nobody. */
    private boolean broken;

    /** Null unless it is traced. */
    private MessageTrace trace;

    /** The trace that began with this envelope and ends with it, or null. */
    private MessageTrace started;

    /** The receivers that have called {@link #isFirstFor}; null for none. */
    private Set<Connection> served;

    /** Null unless the message is to be held for its worker. A copy does not inherit it. */
    private HeldDelivery held;

    /** Null unless it is a client's pull request that its node follows. A copy does not inherit it. */
    private PullTicket pull;

    /** Set only while a stream's leader gets the message. */
    StreamLeaders.Admitted admitted;

    /** The importers' streams that have got their own copy; null for none. */
    List<ImportRouter.Taker> servedImports;

    Envelope(Router router) {
        this.router = router;
    }

    /** Begins another message; the caller then fills {@link #replySlice} and {@link #content}. */
    public void open(Origin from, RoutingAccount in, Authority granted) {
        setAuthority(granted);
        untrustedReply = false;
        recipient = Recipient.ANY;
        if (source != from) {
            source = from;
        }
        if (account != in) {
            account = in;
        }
        forwarded = false;
        mapped = false;
        fromRegion = false;
        broken = false;
        hiddenReplyLength = 0;
        moveMark = MoveMark.NONE;
        batch.set(0);
        shown.clear();
        queues.clear();
        leafCluster.clear();
    }

    public Authority authority() {
        return authority;
    }

    public void setAuthority(Authority granted) {
        if (authority != granted) {
            authority = granted;
        }
    }

    /** The user who asked for this delivery, or {@link Recipient#ANY} if its authority lets any mirror or source take it. */
    public long recipient() {
        return authority == Authority.REPLY ? recipient : Recipient.ANY;
    }

    public void setRecipient(long id) {
        recipient = id;
    }

    public boolean hasUntrustedReply() {
        return untrustedReply;
    }

    public void setUntrustedReply(boolean untrusted) {
        untrustedReply = untrusted;
    }

    @Override
    public Authority answerAuthority(Account in) {
        return AuthorityRules.ofAnswer(reply, untrustedReply || !account.equals(in));
    }

    /** Sets a subject that a parser has read and hashed. */
    public void setSubject(byte[] bytes, int offset, int length, int hash) {
        subject.set(bytes, offset, length);
        subjectHash = hash;
        subjectText = null;
    }

    public void setSubject(String text) {
        byte[] bytes = checked(text);
        setSubject(bytes, 0, bytes.length, SubjectHash.of(bytes, 0, bytes.length));
        subjectText = text;
    }

    /** @param text null for no reply subject */
    public void setReply(String text) {
        if (text == null) {
            reply.clear();
        } else {
            reply.set(checked(text));
        }
        content.dropTail();
    }

    /** Hides the reply subject if it is only for the account's streams. */
    void hideStreamReply() {
        if (ManagementSubjects.isStreamReply(reply)) {
            hiddenReplyLength = reply.length();
            hiddenAudience = RepublishReply.audienceOf(reply);
            setReply(null);
        }
    }

    /** Restores a hidden reply subject, for a stream or another node. */
    void showStreamReply() {
        if (hiddenReplyLength > 0) {
            reply.set(reply.bytes(), reply.offset(), hiddenReplyLength);
            hiddenReplyLength = 0;
        }
    }

    void takeHoldMark() {
        if (!reply.isEmpty() && headersLength() > 0) {
            held = HeldDelivery.take(this);
        }
    }

    void showHoldMark(boolean visible) {
        if (held != null) {
            held.show(content, visible);
        }
    }

    HeldDelivery held() {
        return held;
    }

    public PullTicket pull() {
        return pull;
    }

    public void setPull(PullTicket ticket) {
        pull = ticket;
    }

    /** Null unless the reply subject of a republished message is hidden. */
    RepublishReply.Audience audience() {
        return hidesStreamReply() ? hiddenAudience : null;
    }

    /** Whether everybody but the account's stream has had this republished message. */
    boolean isOnlyForStream() {
        return audience() == RepublishReply.Audience.STREAM;
    }

    boolean hidesStreamReply() {
        return hiddenReplyLength > 0;
    }

    /** Shows receivers another subject than the one it is routed by. */
    public void show(String text) {
        shown.set(checked(text));
    }

    /** What comes from the wire has no blanks in its subjects; what was made of JSON may. */
    private byte[] checked(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        for (byte b : bytes) {
            broken |= b == ' ' || b == '\r' || b == '\n' || b == '\t';
        }
        return bytes;
    }

    /** Says in its headers who sent it, for another node. */
    void tellOrigin() {
        content.setHeaders(OriginHeader.addTo(headers(), origin(), route()));
    }

    /** Takes over the message of another envelope. */
    void copy(Envelope from) {
        open(from.source, from.account, from.authority);
        untrustedReply = from.untrustedReply;
        recipient = from.recipient;
        forwarded = from.forwarded;
        mapped = from.mapped;
        fromRegion = from.fromRegion;
        hidden = from.hidden;
        moveMark = from.moveMark;
        batch.set(from.batchMark());
        broken = from.broken;
        subject.set(from.subject);
        subjectHash = from.subjectHash;
        subjectText = from.subjectText;
        shown.set(from.shown);
        leafCluster.set(from.leafCluster);
        reply.set(from.reply);
        content.set(from.content);
        if (from.trace != null) {
            trace = from.trace;
        }
    }

    /** Ends its routing. */
    void release() {
        content.release();
        served = null;
        held = null;
        pull = null;
        servedImports = null;
        subjectText = null;
        if (trace != null) {
            MessageTrace ended = started;
            trace = null;
            started = null;
            if (ended != null) {
                ended.routed();
            }
        }
    }

    public void startTrace(MessageTrace begun) {
        trace = begun;
        started = begun;
    }

    /** Nothing that follows traces it, on this server or another. Not for the envelope that a trace began with. */
    public void endTrace() {
        trace = null;
        disableTraceHeader();
    }

    void disableTraceHeader() {
        content.setHeaders(HeaderBlock.with(headers(), TraceHeaders.DESTINATION, TraceHeaders.DISABLED));
    }

    @Override
    public MessageTrace trace() {
        return trace;
    }

    @Override
    public StreamTrace traceStream(String stream) {
        return trace == null ? null : trace.reached(stream);
    }

    @Override
    public StreamLeaders.Admitted admitted() {
        return admitted;
    }

    @Override
    public int moveMark() {
        return moveMark;
    }

    @Override
    public int batchMark() {
        return batch.value();
    }

    public void setMoveMark(int mark) {
        moveMark = mark;
    }

    public Origin source() {
        return source;
    }

    /** The socket of the client or leaf node that published it, or null. */
    public SocketConnection publisherSocket() {
        return source instanceof Origin.Client client
                ? client.socket()
                : source instanceof Origin.Leaf leaf ? leaf.socket() : null;
    }

    boolean isRemote() {
        return source instanceof Origin.Remote;
    }

    /** Whether another node of the cluster sent it, which has served all other nodes itself. */
    boolean cameOverRoute() {
        return source instanceof Origin.Remote remote && remote.server().kind() == ConnectionKind.ROUTER;
    }

    /** Whether only the queue groups in {@link #queues} get it. */
    boolean namesQueues() {
        return isRemote() || (source instanceof Origin.Leaf && !forwarded && !mapped);
    }

    public void setMapped() {
        mapped = true;
    }

    /** False for a message from a hub, which sends a copy to each node of a spoke that wants one. */
    boolean crossesRoutes() {
        return forwarded || !(source instanceof Origin.Leaf leaf && leaf.link().isSpoke());
    }

    @Override
    public boolean isFromHub() {
        return !crossesRoutes();
    }

    boolean cameFrom(byte[] cluster) {
        return leafCluster.length() == cluster.length && leafCluster.startsWith(cluster);
    }

    public boolean isFromRegion() {
        return fromRegion;
    }

    public void setFromRegion() {
        fromRegion = true;
    }

    public Slice leafCluster() {
        return leafCluster;
    }

    /** The subject that it is routed by. */
    public Slice subjectSlice() {
        return subject;
    }

    public Slice shownSlice() {
        return shown;
    }

    public Slice replySlice() {
        return reply;
    }

    public Content content() {
        return content;
    }

    public QueueNames queues() {
        return queues;
    }

    public QueueChoices choices() {
        return choices;
    }

    public int subjectHash() {
        return subjectHash;
    }

    /** Returns true once for each receiver, so that one with several matching subscriptions can take a single copy. */
    public boolean isFirstFor(Connection receiver) {
        if (served == null) {
            served = new HashSet<>(2);
        }
        return served.add(receiver);
    }

    /** Notes that a receiver listens but must not get this message. */
    public void withhold() {
        router.countWithheld();
    }

    boolean isForwarded() {
        return forwarded;
    }

    boolean isBroken() {
        return broken;
    }

    void setHidden(boolean fromTenants) {
        hidden = fromTenants;
    }

    @Override
    public String subject() {
        return shown.isEmpty() ? route() : shown.text();
    }

    @Override
    public String route() {
        if (subjectText == null) {
            subjectText = subject.text();
        }
        return subjectText;
    }

    @Override
    public String reply() {
        return reply.isEmpty() ? null : reply.text();
    }

    @Override
    public int headersLength() {
        return content.headers().length();
    }

    @Override
    public int payloadLength() {
        return content.payloadLength();
    }

    @Override
    public void copyHeaders(byte[] target, int offset) {
        content.headers().copyTo(target, offset);
    }

    @Override
    public void copyPayload(byte[] target, int offset) {
        content.copyPayload(target, offset);
    }

    @Override
    public byte[] headers() {
        return content.headers().toArray();
    }

    @Override
    public byte[] payload() {
        byte[] copy = new byte[payloadLength()];
        copyPayload(copy, 0);
        return copy;
    }

    @Override
    public MessageOrigin origin() {
        return switch (source) {
            case Origin.Client client -> client.client().origin();
            case Origin.Leaf leaf -> leaf.link().origin();
            case Origin.Internal internal -> internal.describe();
            case Origin.Remote remote -> {
                MessageOrigin server = asInternal(remote).describe();
                boolean told = headersLength() > 0 && OriginHeader.isWanted(subject);
                yield told ? OriginHeader.read(headers(), server) : server;
            }
        };
    }

    private Origin.Internal asInternal(Origin.Remote remote) {
        return new Origin.Internal(
                fromRegion ? ConnectionKind.GATEWAY : remote.server().kind(), account.name());
    }

    @Override
    public ReadPause pausePublisher() {
        SocketConnection publisher = publisherSocket();
        return publisher == null ? ReadPause.NONE : publisher.pauseInputFor(ReadPause.LONGEST.toNanos());
    }

    @Override
    public boolean isHidden() {
        return hidden;
    }

    @Override
    public boolean isLeafLinked() {
        return !leafCluster.isEmpty() || account.graph().isLeafLinked();
    }

    @Override
    public RoutingAccount account() {
        return account;
    }

    @Override
    public Connection connection() {
        return source instanceof Origin.Client client
                ? client.client()
                : source instanceof Origin.Leaf leaf ? leaf.link() : null;
    }

    @Override
    public int forward(Account to, String newSubject, String newReply) {
        return forward(to, newSubject, newReply, null, null, null);
    }

    @Override
    public int forward(Account to, String newSubject, String newReply, byte[] headers) {
        return forward(to, newSubject, newReply, headers, null, null);
    }

    @Override
    public int forward(Account to, String newSubject, String newReply, byte[] headers, MessageTrace continued) {
        return forward(to, newSubject, newReply, headers, null, continued);
    }

    @Override
    public int relay(Account to, String route, Authority granted) {
        return forward(to, route, reply(), null, granted, null);
    }

    /** @param relayedAs the authority of an answer that returns through an import; null for any other message */
    private int forward(
            Account to,
            String newSubject,
            String newReply,
            byte[] headers,
            Authority relayedAs,
            MessageTrace continued) {
        boolean endsTrace = trace != null && continued == null && !to.equals(account);
        if (endsTrace && trace.isOnly()) {
            return 0;
        }
        Envelope next = router.begin();
        if (next == null) {
            return 0;
        }
        try {
            next.copy(this);
            next.account = (RoutingAccount) to;
            next.forwarded = true;
            next.leafCluster.clear();
            next.fromRegion = false;
            next.moveMark = MoveMark.NONE;
            if (relayedAs == null) {
                next.shown.clear();
                next.setAuthority(authority == Authority.FOREIGN_ACK ? Authority.COMMAND : authority);
            } else {
                next.setAuthority(relayedAs);
            }
            next.untrustedReply |= newReply != null && !to.equals(account);
            // The other nodes have not seen the message in that account, so it starts there as this node's own.
            if (source instanceof Origin.Remote remote) {
                next.source = asInternal(remote);
            }
            next.setSubject(newSubject);
            if (relayedAs == Authority.DATA && !AuthorityRules.mayImport(next, to, next.subject, null)) {
                next.setAuthority(Authority.REPLY);
            }
            if (!Objects.equals(newReply, reply())) {
                next.setReply(newReply);
            }
            if (headers != null) {
                next.content.setHeaders(headers);
            }
            if (endsTrace) {
                next.endTrace();
            } else if (continued != null) {
                next.trace = continued;
            }
            return router.route(next);
        } finally {
            router.end(next);
        }
    }
}
