package io.penstock.broker.routing;

import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.metering.TrafficMeter;

/** What one lane keeps for one account. Written by the lane's thread alone; others read the counters and may lag. */
public final class AccountLane {
    final PlanCache plans;
    public final TrafficMeter metered = new TrafficMeter();
    public long inMessages;
    public long inBytes;
    public long outMessages;
    public long outBytes;
    /** The same of leaf links, which the four above leave out. */
    public long leafInMessages;

    public long leafInBytes;
    public long leafOutMessages;
    public long leafOutBytes;

    /** The same of gateways. */
    public long gatewayInMessages;

    public long gatewayInBytes;
    public long gatewayOutMessages;
    public long gatewayOutBytes;

    /** The same of routes. */
    public long routeInMessages;

    public long routeInBytes;
    public long routeOutMessages;
    public long routeOutBytes;

    /** Publishes that reached no subscriber and no stream. */
    public long unrouted;

    /** Requests sent to a stream's leader again, or after a wait. */
    public long resent;

    /** Deliveries that were not held, for lack of memory. */
    public long unheld;

    long lookups;
    long misses;
    long fanoutMax;

    AccountLane(MemoryShare planMemory) {
        this.plans = new PlanCache(planMemory);
    }
}
