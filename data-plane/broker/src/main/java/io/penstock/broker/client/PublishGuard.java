package io.penstock.broker.client;

import io.penstock.broker.Account;
import io.penstock.broker.account.JetStreamListeners;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.leaf.LinkRules;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.ResponsePermission;
import io.penstock.broker.transport.AllowedReply;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectHash;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides for one connection what it may publish: answers of its permissions are remembered by subject, and replies it
 * may give are tracked. On the connection's loop.
 */
public final class PublishGuard {
    private static final int CACHED = 128;

    private static final int LONGEST_CACHED = 128;
    private static final int REPLY_BYTES = 112;

    private final Permissions permissions;
    private final Predicate<String> deniedIndirectly;

    /** Null for a user without denials. Its answers are not cached, because a promotion changes them. */
    private final Predicate<String> deniedUnderOtherName;

    private final BooleanSupplier hasPromotedStream;
    private final SubscriptionMemory memory;
    private final byte[][] subjects = new byte[CACHED][];
    private final boolean[] answers = new boolean[CACHED];

    /** Oldest first. */
    private final Map<String, Leave> replies = new LinkedHashMap<>();

    /** What is left of the leave to publish to one reply subject. */
    private static final class Leave {
        private int left;
        private final long until;
        private final Authority authority;

        private Leave(int left, long until, Authority authority) {
            this.authority = authority;
            this.left = left;
            this.until = until;
        }
    }

    /**
     * @param ofUser whose denials also hold for the subjects behind {@code $MQTT.send.} and behind the API of this
     *     server's JetStream domain
     * @param domain null for none
     * @param jetStream gives the subjects that it treats alike; a denial of one holds for all
     */
    public PublishGuard(
            Permissions permissions,
            Permissions ofUser,
            String domain,
            SubscriptionMemory memory,
            JetStreamListeners jetStream,
            Account account) {
        PublishRights denials =
                new PublishRights(false, List.of(), ofUser.publish().deny());
        this.deniedIndirectly = subject -> subject.startsWith(MqttTopics.SEND_PREFIX)
                ? !denials.allows(subject.substring(MqttTopics.SEND_PREFIX.length()))
                : domain != null && !denials.allows(LinkRules.withoutDomain(subject, domain));
        this.deniedUnderOtherName = denials.allowsAll()
                ? null
                : subject -> !jetStream
                        .equivalentSubjects(
                                account, domain == null ? subject : LinkRules.withoutDomain(subject, domain))
                        .stream()
                        .allMatch(denials::allows);
        this.hasPromotedStream = () -> jetStream.hasPromotedStream(account);
        this.memory = memory;
        this.permissions = permissions;
    }

    /** Whether the permissions allow the subject, apart from replies. */
    public boolean allows(byte[] bytes, int offset, int length) {
        int slot = SubjectHash.of(bytes, offset, length) & (CACHED - 1);
        byte[] cached = subjects[slot];
        if (cached == null || !Arrays.equals(cached, 0, cached.length, bytes, offset, offset + length)) {
            cached = Arrays.copyOfRange(bytes, offset, offset + length);
            String subject = new String(cached, StandardCharsets.ISO_8859_1);
            answers[slot] = permissions.canPublish(subject) && !deniedIndirectly.test(subject);
            subjects[slot] = length <= LONGEST_CACHED ? cached : null;
        }
        return answers[slot] && !isDeniedUnderOtherName(cached);
    }

    public boolean allows(Slice subject) {
        return allows(subject.bytes(), subject.offset(), subject.length());
    }

    private boolean isDeniedUnderOtherName(byte[] subject) {
        return deniedUnderOtherName != null
                && subject.length > 1
                && subject[0] == '$'
                && subject[1] == 'J'
                && hasPromotedStream.getAsBoolean()
                && deniedUnderOtherName.test(new String(subject, StandardCharsets.ISO_8859_1));
    }

    /** Uses up one answer to this reply subject and returns its authority, or null if none is allowed. */
    Authority takeReply(String reply, long now) {
        Leave leave = replies.get(reply);
        if (leave == null) {
            return null;
        }
        if (leave.until - now < 0 || leave.left == 0) {
            forget(reply);
            return null;
        }
        if (leave.left > 0 && --leave.left == 0) {
            forget(reply);
        }
        return leave.authority;
    }

    /** The connection received messages with these reply subjects. */
    void received(List<AllowedReply> subjects, long now) {
        ResponsePermission responses = permissions.responses();
        if (responses == null) {
            return;
        }
        long until = responses.ttl().isNegative()
                ? now + Long.MAX_VALUE / 2
                : now + Math.min(responses.ttl().toNanos(), Long.MAX_VALUE / 2);
        for (AllowedReply allowed : subjects) {
            String reply = allowed.subject();
            // An entry that is renewed goes to the end.
            if (replies.remove(reply) != null || makeRoom(reply)) {
                replies.put(reply, new Leave(responses.maxMessages(), until, allowed.authority()));
            }
        }
        sweep(now);
    }

    /** Charges an entry. When the account is refused the memory, the oldest entries make room. */
    private boolean makeRoom(String reply) {
        for (int dropped = 0; !memory.tryCharge(cost(reply)); dropped++) {
            if (replies.isEmpty() || dropped == 2) {
                return false;
            }
            forget(replies.keySet().iterator().next());
        }
        return true;
    }

    private static long cost(String reply) {
        return (long) REPLY_BYTES + reply.length();
    }

    private void forget(String reply) {
        replies.remove(reply);
        memory.release(cost(reply));
    }

    /** Entries expire in the order in which they came. */
    private void sweep(long now) {
        while (!replies.isEmpty()) {
            Map.Entry<String, Leave> oldest = replies.entrySet().iterator().next();
            if (oldest.getValue().until - now >= 0) {
                return;
            }
            forget(oldest.getKey());
        }
    }

    /** Forgets all replies. */
    void close() {
        List.copyOf(replies.keySet()).forEach(this::forget);
    }
}
