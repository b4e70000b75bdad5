package io.penstock.broker.leafnode;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.Management;
import io.penstock.broker.Subscription;
import io.penstock.broker.client.SubscriptionMemory;
import io.penstock.broker.internal.MoveMark;
import io.penstock.broker.leaf.LinkRules;
import io.penstock.broker.routing.InboxAliases;
import io.penstock.broker.routing.LeafInterest;
import io.penstock.broker.routing.QueueRelay;
import io.penstock.broker.routing.SubscriptionEntry;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.transport.ErrorText;
import io.penstock.broker.transport.Turns;
import io.penstock.protocol.Subjects;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the other side of a link wants, as subscriptions in the account's graph. Changed on the link's loop. */
final class LeafSubscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(LeafSubscriptions.class);

    /** A server's own prefix of replies to imported services. */
    private static final Pattern REPLY_PREFIX = Pattern.compile("(_R_\\.[^.*>]+\\.)[*>]");

    private final LeafConnection link;
    private final SubscriptionMemory memory;
    private final InboxAliases aliases;
    private final SubscriptionTarget target;
    private final Map<LeafInterest.Key, SubscriptionEntry> entries = new ConcurrentHashMap<>();
    private long max = -1;

    /** Whether the last subscription was refused, so that a run of them causes one error. */
    private boolean refusing;

    LeafSubscriptions(LeafConnection link, SubscriptionMemory memory, InboxAliases aliases) {
        this.aliases = aliases;
        this.link = link;
        this.memory = memory;
        this.target = new SubscriptionTarget.Leaf(link);
    }

    /** @param most -1 for no limit */
    void setMax(long most) {
        max = most;
    }

    /** @param weight the members of the queue group, 1 without one, 0 when the interest ends */
    void set(LeafInterest.Key key, int weight) {
        SubscriptionEntry known = entries.get(key);
        if (weight == 0) {
            if (known != null) {
                entries.remove(key);
                remove(known);
            }
        } else if (known == null) {
            if (isAcceptable(key)) {
                add(key, weight);
            }
        } else if (known.weight() != weight) {
            // The new entry comes first, so that the group is never without members.
            put(key, weight, known.cost());
            known.remove();
            aliases.removed(known);
        }
    }

    private boolean isAcceptable(LeafInterest.Key key) {
        link.lane.spend(link.permissions().work());
        LinkTerms terms = link.terms();
        String pattern = key.pattern();
        int length = pattern.length() + (key.queue() == null ? 0 : key.queue().length());
        if (length > link.context.options().maxControlLine()) {
            link.fail(ClosedReason.MAX_CONTROL_LINE_EXCEEDED, ErrorText.CONTROL_LINE);
            return false;
        }
        if (pattern.equals(terms.account().graph().leafInterest().loopSubject())) {
            link.fail(
                    ClosedReason.PROTOCOL_VIOLATION,
                    LeafErrors.loop(terms.account().name()));
            return false;
        }
        if (!Subjects.isValidPattern(pattern) || (key.queue() != null && isClusterQueue(key.queue()))) {
            return false;
        }
        if (!terms.rules().permitsInterest(pattern) && !isOwnReplyPrefix(pattern)) {
            if (terms.accepted() && !Subjects.hasWildcard(pattern) && !LinkRules.isServiceReply(pattern)) {
                link.fail(ClosedReason.PROTOCOL_VIOLATION, ErrorText.subscribeDenied(pattern, null));
            }
            return false;
        }
        return !Management.isInbox(pattern) && !terms.rules().keeps(pattern);
    }

    /** Whether the name is one that only this cluster's own nodes may use. Their marks have the form {@code name=value}. */
    private static boolean isClusterQueue(String queue) {
        return queue.charAt(0) == QueueRelay.MARK
                || queue.startsWith(MoveMark.QUEUE_PREFIX)
                || (queue.startsWith("_sys_penstock_") && queue.contains("="));
    }

    /** Permissions cannot name such a prefix in advance. One that is in use here is not the other side's own. */
    private boolean isOwnReplyPrefix(String pattern) {
        Matcher reply = REPLY_PREFIX.matcher(pattern);
        return reply.matches() && !link.terms().account().graph().hasOtherSubscriber(reply.group(1) + "*", link);
    }

    private void add(LeafInterest.Key key, int weight) {
        int maxTokens = link.context.options().maxSubscriptionTokens();
        long cost = link.terms().account().graph().cost(key.pattern(), key.queue(), link.peerCluster());
        if (max >= 0 && entries.size() >= max) {
            refuse(ErrorText.SUBSCRIPTIONS);
        } else if (maxTokens > 0 && key.pattern().chars().filter(c -> c == '.').count() >= maxTokens) {
            refuse("a subscription has more than " + maxTokens + " tokens");
        } else if (!memory.tryCharge(cost)) {
            refuse(ErrorText.SUBSCRIPTION_MEMORY);
        } else {
            refusing = false;
            put(key, weight, cost);
        }
    }

    private void refuse(String error) {
        if (!refusing) {
            refusing = true;
            LOG.warn("{} - {}", link.label(), error);
            link.sendError(error);
        }
    }

    private void put(LeafInterest.Key key, int weight, long cost) {
        LinkTerms terms = link.terms();
        SubscriptionEntry sub = new SubscriptionEntry(terms.account(), key.pattern(), key.queue(), target);
        sub.setFilter(isOwnReplyPrefix(key.pattern()) ? null : terms.rules().filter(key.pattern(), key.queue()));
        sub.setWeight(weight);
        sub.setCost(cost);
        entries.put(key, sub);
        aliases.apply(sub, terms.accepted() && link.permissions().needsAlias(key.pattern(), key.queue()));
        terms.account().graph().add(sub);
    }

    private void remove(SubscriptionEntry sub) {
        sub.remove();
        aliases.removed(sub);
        memory.release(sub.cost());
    }

    /** Takes them out of the graph over several turns, and then releases all that the link has charged. */
    void removeAll() {
        Turns.each(link.lane, entries.values().iterator(), this::remove, memory::unbind);
    }

    int count() {
        return entries.size();
    }

    List<Subscription> all() {
        return List.copyOf(entries.values());
    }
}
