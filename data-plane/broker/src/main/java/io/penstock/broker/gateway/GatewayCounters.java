package io.penstock.broker.gateway;

import java.util.concurrent.atomic.LongAdder;

/** Rare events of gateway connections. */
final class GatewayCounters {
    final LongAdder slow = new LongAdder();
    final LongAdder stale = new LongAdder();
    final LongAdder dropped = new LongAdder();
}
