package io.penstock.broker.remote;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.account.LocalRegistry;
import io.penstock.broker.context.NodeState;
import io.penstock.broker.memory.AccountMemory;
import io.penstock.broker.transport.AccountFlow;
import io.penstock.broker.transport.Lanes;
import io.penstock.broker.transport.SocketConnection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;

/** The flows of one route or outbound gateway connection, one for each account that has needed one. */
public final class AccountFlows {
    /** A route carries many clients' messages, so an account may have this multiple of {@code max_pending} waiting. */
    private static final int ROUTE_PENDING_FACTOR = 4;

    /** @param dropped messages since the last review */
    private record Entry(AccountFlow flow, LocalAccount account, LongAdder dropped) {}

    private final NodeState node;
    private final LocalRegistry registry;
    private final Lanes lanes;
    private final SocketConnection connection;
    private final AccountFlow.Order order;
    private final LongConsumer onDropped;
    private final Map<String, Entry> byAccount = new ConcurrentHashMap<>();

    /** @param onDropped hears the number of dropped messages, on any thread */
    public AccountFlows(
            NodeState node,
            LocalRegistry registry,
            Lanes lanes,
            SocketConnection connection,
            AccountFlow.Order order,
            LongConsumer onDropped) {
        this.node = node;
        this.registry = registry;
        this.lanes = lanes;
        this.connection = connection;
        this.order = order;
        this.onDropped = onDropped;
    }

    /** From any thread. */
    public AccountFlow of(String account) {
        Entry known = byAccount.get(account);
        if (known != null) {
            return known.flow();
        }
        AccountFlow made = byAccount.computeIfAbsent(account, this::open).flow();
        if (connection.isClosing()) {
            made.close();
        }
        return made;
    }

    private Entry open(String name) {
        LocalAccount account = registry.find(name);
        AccountMemory memory = account == null ? node.memory().routes() : account.memory();
        LongAdder dropped = new LongAdder();
        AccountFlow flow = new AccountFlow(lanes, connection, memory.output(), order, messages -> {
            dropped.add(messages);
            onDropped.accept(messages);
        });
        limit(flow);
        return new Entry(flow, account, dropped);
    }

    private void limit(AccountFlow flow) {
        int factor = order == AccountFlow.Order.AS_SENT ? ROUTE_PENDING_FACTOR : 1;
        flow.limit(node.options().maxPending() * factor, !node.options().noFastProducerStall());
    }

    /** On the loop. */
    public boolean hasInterestWaiting() {
        return byAccount.values().stream().anyMatch(entry -> entry.flow().aheadBytes() > 0);
    }

    /**
     * Applies reloaded limits, and forgets the flows of accounts that are gone; on the loop.
     *
     * @param lost hears each account that has lost messages since the last review, and how many
     */
    public void review(ObjLongConsumer<String> lost) {
        byAccount.forEach((name, entry) -> {
            long dropped = entry.dropped().sumThenReset();
            if (dropped > 0) {
                lost.accept(name, dropped);
            }
            limit(entry.flow());
            if ((entry.account() == null || entry.account().isGone())
                    && entry.flow().pending() == 0) {
                byAccount.remove(name);
                entry.flow().close();
            }
        });
    }

    public void close() {
        byAccount.values().forEach(entry -> entry.flow().close());
    }
}
