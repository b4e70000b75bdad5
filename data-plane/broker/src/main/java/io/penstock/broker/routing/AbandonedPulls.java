package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldAck;
import io.penstock.broker.memory.MemoryShare;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The reply subjects of open pulls whose subscription has just ended on this node. A delivery that was on its way from another
 * node is returned to its consumer, so that it does not wait for {@code ack_wait}. One for each account; any thread.
 */
public final class AbandonedPulls {
    /** The leader has heard of the subscription's end by then. */
    private static final long KEPT_SECONDS = 5;

    private static final int ENTRY_BYTES = 160;
    private static final byte[] NO_HEADERS = {};

    private final MemoryShare memory;

    /** Each reply subject maps to the list that it came in, whose timer removes it. */
    private final Map<String, List<String>> replies = new ConcurrentHashMap<>(0);

    AbandonedPulls(MemoryShare memory) {
        this.memory = memory;
    }

    public void add(List<String> ended, ScheduledExecutorService timer) {
        long cost = ended.stream()
                .mapToLong(reply -> (long) ENTRY_BYTES + reply.length())
                .sum();
        if (ended.isEmpty() || !memory.tryCharge(cost)) {
            return;
        }
        ended.forEach(reply -> replies.put(reply, ended));
        var _ = timer.schedule(
                () -> {
                    ended.forEach(reply -> replies.computeIfPresent(reply, (_, list) -> list == ended ? null : list));
                    memory.release(cost);
                },
                KEPT_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Takes a message that reached nobody here. */
    void returnIfLost(Envelope message) {
        if (!replies.isEmpty()
                && message.isRemote()
                && AuthorityRules.isOwnDelivery(message)
                && replies.containsKey(message.route())
                && !message.account().hasInterest(message.route())) {
            message.account()
                    .internalClient(ConnectionKind.ACCOUNT)
                    .publish(Authority.COMMAND, message.reply(), null, NO_HEADERS, HoldAck.Return.UNHELD.body());
        }
    }
}
