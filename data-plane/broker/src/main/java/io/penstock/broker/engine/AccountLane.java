package io.penstock.broker.engine;

import io.penstock.broker.metering.TrafficMeter;
import io.penstock.protocol.SubjectCache;

/** What one lane keeps for one account. Written by the lane's thread alone; others read the counters and may lag. */
final class AccountLane {
    final SubjectCache<Route> routes = new SubjectCache<>();
    final TrafficMeter metered = new TrafficMeter();
    long inMessages;
    long inBytes;
    long outMessages;
    long outBytes;
    long lookups;
    long misses;
    long fanoutMax;
}
