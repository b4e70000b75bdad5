package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.internal.AliasSubjects;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.transport.Slice;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Ties the answers that one connection of a preset's user gets to that user's requests. The node puts a hash of the user into each
 * reply subject, and subscribes to the inbox under that alias too. Users who name the same inbox therefore have different aliases,
 * and no two servers need agree on an owner. On the connection's loop.
 */
public final class InboxAliases {
    private static final byte[] SHARED = Authority.SHARED_INBOX_PREFIX.getBytes(ISO_8859_1);
    private static final byte[] PULL = Connection.PULL_PREFIX.getBytes(ISO_8859_1);

    /** A longer inbox gets no alias, which might not fit into a leaf link's line. */
    private static final int MAX_INBOX_BYTES = 512;

    /** Bounds the look-ups for one reply subject. */
    private static final int MAX_INBOX_TOKENS = 8;

    private final Connection connection;
    private final String domain;

    /** How a pull begins that names the domain; without one, as any other. */
    private final byte[] domainPull;

    /** How many subscriptions with an alias begin with each inbox, such as {@code _INBOX.abc}. */
    private final Map<String, Integer> inboxes = new HashMap<>();

    private Identity identity;
    private String prefix;
    private Permissions permissions;
    private InboxGuard guard;

    /** The inbox of the last request that got an alias, or null. */
    private byte[] last;

    /** Holds the reply subject of the message that is being routed, after {@link #prefix}. */
    private byte[] buffer;

    /** @param domain this node's JetStream domain, or null */
    public InboxAliases(Connection connection, String domain) {
        this.connection = connection;
        this.domain = domain;
        this.domainPull = domain == null ? PULL : Connection.pullPrefix(domain).getBytes(ISO_8859_1);
    }

    /**
     * Guards a subscription and gives it an alias, before it is in the graph or after a change of permissions.
     *
     * @param needed see {@link Permissions#needsAlias}. An alias that is not needed any more stays, for the answers on their way.
     */
    public void apply(SubscriptionEntry sub, boolean needed) {
        if (needed && permissions != connection.permissions()) {
            permissions = connection.permissions();
            guard = new InboxGuard(permissions.publishRights(), domain);
        }
        sub.setGuard(needed ? guard : null);
        int length =
                sub.pattern().length() + (sub.queue() == null ? 0 : sub.queue().length());
        if (!needed || sub.hasAlias || length > MAX_INBOX_BYTES) {
            return;
        }
        if (inboxes.isEmpty() && identity != connection.identity()) {
            identity = connection.identity();
            prefix = AliasSubjects.prefix(identity.issuerKey(), identity.user());
            buffer = prefix.getBytes(ISO_8859_1);
        }
        sub.hasAlias = true;
        inboxes.merge(inboxOf(sub.pattern()), 1, Integer::sum);
        sub.account()
                .graph()
                .addShadow(
                        sub,
                        sub.account(),
                        prefix + sub.pattern().substring(SHARED.length),
                        SubscriptionEntry.FROM_ALIAS);
    }

    /** Notes that a subscription has ended. Its alias leaves the graph with it. */
    public void removed(SubscriptionEntry sub) {
        if (sub.hasAlias) {
            sub.hasAlias = false;
            inboxes.computeIfPresent(inboxOf(sub.pattern()), (_, count) -> count == 1 ? null : count - 1);
            last = null;
        }
    }

    /**
     * Replaces a reply subject in one of the connection's inboxes with its alias. Any other stays, because a service may pass on its
     * caller's. So does that of a pull from the cluster's own API, which nodes follow by the name that the client knows.
     */
    public void aliasReply(Envelope message) {
        Slice reply = message.replySlice();
        if (inboxes.isEmpty() || !reply.startsWith(SHARED) || !isOwn(reply) || isFollowed(message)) {
            return;
        }
        int rest = reply.length() - SHARED.length;
        if (buffer.length < AliasSubjects.PREFIX_LENGTH + rest) {
            buffer = Arrays.copyOf(buffer, AliasSubjects.PREFIX_LENGTH + rest);
        }
        System.arraycopy(reply.bytes(), reply.offset() + SHARED.length, buffer, AliasSubjects.PREFIX_LENGTH, rest);
        reply.set(buffer, 0, AliasSubjects.PREFIX_LENGTH + rest);
        message.content().dropTail();
    }

    private boolean isFollowed(Envelope message) {
        Slice subject = message.subjectSlice();
        return subject.startsWith(PULL)
                || subject.startsWith(domainPull)
                || (AuthorityRules.isAck(subject) && AuthorityRules.isPull(message));
    }

    private boolean isOwn(Slice reply) {
        if (last != null && reply.startsWith(last) && (reply.length() == last.length || reply.at(last.length) == '.')) {
            return true;
        }
        for (String inbox = inboxOf(reply.text());
                inbox.length() > SHARED.length;
                inbox = inbox.substring(0, inbox.lastIndexOf('.'))) {
            if (inboxes.containsKey(inbox)) {
                last = inbox.getBytes(ISO_8859_1);
                return true;
            }
        }
        return false;
    }

    /** A reply subject as the client knows it. */
    public String withoutAlias(String reply) {
        return prefix != null && reply.startsWith(prefix) ? AliasSubjects.plain(reply) : reply;
    }

    /** The tokens before the first wildcard. The first token is not enough, since clients may share a prefix such as {@code _INBOX.shop}. */
    private static String inboxOf(String pattern) {
        int end = SHARED.length - 1;
        for (int tokens = 0; tokens < MAX_INBOX_TOKENS && end < pattern.length(); tokens++) {
            int dot = pattern.indexOf('.', end + 1);
            int next = dot < 0 ? pattern.length() : dot;
            if (next == end + 2 && (pattern.charAt(end + 1) == '*' || pattern.charAt(end + 1) == '>')) {
                break;
            }
            end = next;
        }
        return pattern.substring(0, end);
    }
}
