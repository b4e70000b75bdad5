package io.penstock.broker.gateway;

import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.memory.AccountMemory;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.transport.AccountFlow;
import io.penstock.broker.transport.SocketConnection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The flows of one outbound connection, one for each account that has used it. */
final class AccountFlows {
    private static final Logger LOG = LoggerFactory.getLogger(AccountFlows.class);

    /** @param dropped messages since the last line in the log */
    private record Entry(AccountFlow flow, LocalAccount account, LongAdder dropped) {}

    private final GatewayContext context;
    private final SocketConnection connection;
    private final String region;
    private final Map<String, Entry> byAccount = new ConcurrentHashMap<>();

    AccountFlows(GatewayContext context, SocketConnection connection, String region) {
        this.context = context;
        this.connection = connection;
        this.region = region;
    }

    /** From any thread. */
    AccountFlow of(String account) {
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
        LocalAccount account = context.registry().find(name);
        AccountMemory memory = account == null ? context.node().memory().routes() : account.memory();
        BrokerOptions options = context.node().options();
        LongAdder dropped = new LongAdder();
        AccountFlow flow = new AccountFlow(
                context.lanes(),
                connection,
                memory.output(),
                options.maxPending(),
                !options.noFastProducerStall(),
                messages -> {
                    dropped.add(messages);
                    context.counters().dropped.add(messages);
                });
        return new Entry(flow, account, dropped);
    }

    /** On the loop. */
    boolean hasInterestWaiting() {
        return byAccount.values().stream().anyMatch(entry -> entry.flow().aheadBytes() > 0);
    }

    /** Logs what was dropped, and forgets the flows of accounts that are gone; on the loop. */
    void review() {
        byAccount.forEach((name, entry) -> {
            long dropped = entry.dropped().sumThenReset();
            if (dropped > 0) {
                LOG.warn("Gateway \"{}\" is too slow for account {}: {} messages were dropped", region, name, dropped);
            }
            if ((entry.account() == null || entry.account().isGone())
                    && entry.flow().pending() == 0) {
                byAccount.remove(name);
                entry.flow().close();
            }
        });
    }

    void close() {
        byAccount.values().forEach(entry -> entry.flow().close());
    }
}
