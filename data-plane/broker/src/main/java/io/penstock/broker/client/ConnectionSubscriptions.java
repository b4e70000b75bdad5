package io.penstock.broker.client;

import io.penstock.broker.Subscription;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SystemDenials;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.InboxAliases;
import io.penstock.broker.routing.QueueRelay;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Turns;
import io.penstock.protocol.Subjects;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The subscriptions of one connection by sid. Changed on the connection's loop; read by others. */
public final class ConnectionSubscriptions {
    /** Queue group of the server itself. */
    private static final String RESERVED_QUEUE = "_sys_";

    /** Prefix of the queue groups in which streams listen when there are gateways. */
    private static final String STREAM_QUEUES = "_sys_penstock_";

    private final UserConnection connection;
    private final Map<String, SubscriptionEntry> bySid = new ConcurrentHashMap<>();
    private long max = -1;

    /** Null until a subscription needs an alias. */
    private InboxAliases aliases;

    ConnectionSubscriptions(UserConnection connection) {
        this.connection = connection;
    }

    /** @param most -1 for no limit */
    void setMax(long most) {
        max = most;
    }

    /** Adds one; gives the text of the error when it is refused. A sid that is taken is left as it is. */
    public String add(String subject, String queue, String sid) {
        LocalAccount account = connection.login.account();
        Permissions permissions = connection.permissions();
        connection.lane.spend(permissions.work());
        if (isReserved(queue) || !connection.canSubscribe(subject, queue)) {
            return ErrorText.subscribeDenied(subject, queue);
        }
        int maxTokens = connection.context.options().maxSubscriptionTokens();
        if (maxTokens > 0 && countTokens(subject) > maxTokens) {
            return ErrorText.tooManyTokens(subject);
        }
        if (bySid.containsKey(sid)) {
            return null;
        }
        if (max >= 0 && bySid.size() >= max) {
            return ErrorText.SUBSCRIPTIONS;
        }
        if (!Subjects.isValidPattern(subject)) {
            return ErrorText.INVALID_SUBJECT;
        }
        long cost = account.graph().cost(subject, queue, sid);
        if (!connection.memory.tryCharge(cost)) {
            return ErrorText.SUBSCRIPTION_MEMORY;
        }
        boolean management = connection.identity().management();
        SubscriptionEntry sub = new SubscriptionEntry(
                account, subject, queue, SubscriptionTarget.Client.of(connection, sid, management));
        sub.setFilter(connection.denyFilter(subject, queue));
        sub.setCost(cost);
        bySid.put(sid, sub);
        applyAlias(sub);
        account.graph().add(sub);
        connection.subscribed(subject);
        return null;
    }

    private void applyAlias(SubscriptionEntry sub) {
        boolean needed = connection.permissions().needsAlias(sub.pattern(), sub.queue());
        if (needed && aliases == null) {
            aliases = new InboxAliases(
                    connection, connection.context.node().identity().domain());
        }
        if (aliases != null) {
            aliases.apply(sub, needed);
        }
    }

    /** See {@link InboxAliases#aliasReply}. */
    void aliasReply(Envelope message) {
        if (aliases != null) {
            aliases.aliasReply(message);
        }
    }

    /** A reply subject as the client knows it. */
    String withoutAlias(String reply) {
        return aliases == null ? reply : aliases.withoutAlias(reply);
    }

    private static boolean isReserved(String queue) {
        return queue != null
                && (queue.equals(RESERVED_QUEUE)
                        || queue.startsWith(STREAM_QUEUES)
                        || queue.charAt(0) == QueueRelay.MARK);
    }

    private static int countTokens(String subject) {
        int tokens = 1;
        for (int i = 0; i < subject.length(); i++) {
            if (subject.charAt(i) == '.') {
                tokens++;
            }
        }
        return tokens;
    }

    /** Ends one now, or after {@code after} deliveries counted from its beginning. */
    public void end(String sid, int after) {
        SubscriptionEntry sub = bySid.get(sid);
        if (sub == null || (after > 0 && sub.limitTo(after))) {
            return;
        }
        bySid.remove(sid);
        removed(sub);
    }

    private void removed(SubscriptionEntry sub) {
        // Its open pulls are noted before another loop can find the subscription gone.
        connection.unsubscribed(sub.sid());
        sub.account().graph().remove(sub);
        connection.memory.release(sub.cost());
        if (aliases != null) {
            aliases.removed(sub);
        }
    }

    /** Applies the connection's present permissions, in turns. {@code removed} gets the error of each that has to go. */
    public void applyPermissions(Consumer<String> removed, Runnable done) {
        Turns.each(connection, bySid.values().iterator(), sub -> applyPermissions(sub, removed), done);
    }

    private void applyPermissions(SubscriptionEntry sub, Consumer<String> errors) {
        // The callout may be turned on again. The router gives requests only to the current service.
        if (bySid.get(sub.sid()) != sub
                || (sub.account().isManaged() && sub.pattern().equals(SystemDenials.CALLOUT_REQUEST))) {
            return;
        }
        if (!connection.canSubscribe(sub.pattern(), sub.queue())) {
            forget(sub);
            errors.accept(ErrorText.subscriptionRemoved(sub.pattern(), sub.queue(), sub.sid()));
            return;
        }
        applyAlias(sub);
        DenyFilter filter = connection.denyFilter(sub.pattern(), sub.queue());
        if (filter != null || sub.filter() != null) {
            sub.setFilter(filter);
            sub.account().graph().filterChanged(sub);
        }
    }

    void forget(SubscriptionEntry sub) {
        if (bySid.remove(sub.sid(), sub)) {
            removed(sub);
        }
    }

    void removeAll(Runnable done) {
        Turns.each(connection, bySid.values().iterator(), this::forget, done);
    }

    /** Takes them out of the account's graph but remembers them; the connection takes no more messages. */
    void removeFromGraph() {
        Turns.each(connection.lane, bySid.values().iterator(), this::removed, connection.memory::unbind);
    }

    int count() {
        return bySid.size();
    }

    Collection<Subscription> all() {
        return Collections.unmodifiableCollection(bySid.values());
    }
}
