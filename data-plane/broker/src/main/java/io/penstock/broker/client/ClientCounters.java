package io.penstock.broker.client;

import java.util.concurrent.atomic.LongAdder;

/** Rare events, counted since start. */
public final class ClientCounters {
    public final LongAdder totalConnections = new LongAdder();
    public final LongAdder slowPending = new LongAdder();
    public final LongAdder slowDeadline = new LongAdder();
    public final LongAdder staleConnections = new LongAdder();
    public final LongAdder stalledClients = new LongAdder();
    public final LongAdder authenticationErrors = new LongAdder();
}
