package io.penstock.broker.routing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.transport.Slice;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/**
 * Ties the answers that one connection of a preset's user gets to that user's requests. The node puts a token for the user into each
 * reply subject, and subscribes to the inbox under that alias too. Users who name the same inbox therefore have different aliases,
 * and no two servers need agree on an owner. On the connection's loop.
 */
public final class InboxAliases {
    private static final byte[] SHARED = Authority.SHARED_INBOX_PREFIX.getBytes(ISO_8859_1);

    /** Users may choose their keys, so the hash is long enough that none can find another's. */
    private static final int HASH_BYTES = 10;

    /** The length of an alias before the inbox's own tokens. */
    private static final int PREFIX_BYTES = Authority.ALIAS_PREFIX.length() + 2 * HASH_BYTES + 1;

    /** A longer inbox gets no alias, which might not fit into a leaf link's line. */
    private static final int MAX_INBOX_BYTES = 512;

    private final Connection connection;
    private final String domain;

    /** How many subscriptions with an alias begin with each inbox, such as {@code _INBOX.abc}. */
    private final Map<String, Integer> inboxes = new HashMap<>();

    private Identity identity;
    private String prefix;
    private Permissions permissions;
    private InboxGuard guard;

    /** The inbox of the last request, if it has an alias. */
    private byte[] last;

    /** Holds the reply subject of the message that is being routed, after {@link #prefix}. */
    private byte[] buffer;

    /** @param domain this node's JetStream domain, or null */
    public InboxAliases(Connection connection, String domain) {
        this.connection = connection;
        this.domain = domain;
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
            prefix = prefixOf(identity);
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
     * caller's. So does that of a pull, which nodes follow by the name that the client knows.
     */
    public void aliasReply(Envelope message) {
        Slice reply = message.replySlice();
        if (inboxes.isEmpty() || !reply.startsWith(SHARED) || !isOwn(reply) || AuthorityRules.isPull(message)) {
            return;
        }
        int rest = reply.length() - SHARED.length;
        if (buffer.length < PREFIX_BYTES + rest) {
            buffer = Arrays.copyOf(buffer, PREFIX_BYTES + rest);
        }
        System.arraycopy(reply.bytes(), reply.offset() + SHARED.length, buffer, PREFIX_BYTES, rest);
        reply.set(buffer, 0, PREFIX_BYTES + rest);
        message.content().dropTail();
    }

    private boolean isOwn(Slice reply) {
        if (last != null && reply.startsWith(last) && (reply.length() == last.length || reply.at(last.length) == '.')) {
            return true;
        }
        String inbox = inboxOf(reply.text());
        last = inboxes.containsKey(inbox) ? inbox.getBytes(ISO_8859_1) : null;
        return last != null;
    }

    /** A reply subject as the client knows it. */
    public String withoutAlias(String reply) {
        return prefix != null && reply.startsWith(prefix) ? inboxBehind(reply) : reply;
    }

    static String inboxBehind(String alias) {
        return Authority.SHARED_INBOX_PREFIX + alias.substring(PREFIX_BYTES);
    }

    private static String inboxOf(String subject) {
        int end = subject.indexOf('.', SHARED.length);
        return end < 0 ? subject : subject.substring(0, end);
    }

    /** A key that a tenant holds can sign another user's key, so the issuer counts too. */
    private static String prefixOf(Identity user) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest((user.issuerKey() + " " + user.user()).getBytes(UTF_8));
            return Authority.ALIAS_PREFIX + HexFormat.of().formatHex(hash, 0, HASH_BYTES) + ".";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
