package io.penstock.broker.transport;

import java.util.ArrayDeque;

/** Shares a connection evenly, by bytes, among the flows that have output: deficit round robin. On its loop. */
final class FlowTurns {
    private static final int TURN_BYTES = 16 * 1024;

    private final ArrayDeque<AccountFlow> order = new ArrayDeque<>();

    void add(AccountFlow flow, Transfer transfer) {
        flow.add(transfer);
        if (!flow.listed) {
            flow.listed = true;
            flow.credit = TURN_BYTES;
            order.add(flow);
        }
    }

    boolean isEmpty() {
        return order.isEmpty();
    }

    /** The next transfer; there must be one. */
    Transfer poll() {
        while (order.getFirst().credit <= 0) {
            AccountFlow spent = order.poll();
            spent.credit += TURN_BYTES;
            order.add(spent);
        }
        AccountFlow flow = order.getFirst();
        Transfer transfer = flow.poll();
        flow.credit -= transfer.size();
        unlistIfEmpty(flow);
        return transfer;
    }

    /** Drops the messages of a flow, and returns their bytes. */
    long dropMessages(AccountFlow flow) {
        long bytes = flow.dropMessages();
        unlistIfEmpty(flow);
        return bytes;
    }

    private void unlistIfEmpty(AccountFlow flow) {
        if (flow.listed && flow.isEmpty()) {
            flow.listed = false;
            order.remove(flow);
        }
    }
}
