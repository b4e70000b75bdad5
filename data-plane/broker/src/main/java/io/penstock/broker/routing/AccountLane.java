package io.penstock.broker.routing;

import io.penstock.broker.metering.TrafficMeter;
import io.penstock.protocol.SubjectCache;

/** What one lane keeps for one account. Written by the lane's thread alone; others read the counters and may lag. */
public final class AccountLane {
    public final SubjectCache<DeliveryPlan> routes = new SubjectCache<>();
    public final TrafficMeter metered = new TrafficMeter();
    public long inMessages;
    public long inBytes;
    public long outMessages;
    public long outBytes;
    public long lookups;
    public long misses;
    public long fanoutMax;
}
