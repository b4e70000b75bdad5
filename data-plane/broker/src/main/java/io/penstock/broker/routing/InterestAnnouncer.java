package io.penstock.broker.routing;

/** Tells other servers what this node subscribes to. */
public interface InterestAnnouncer {

    /** The weight of this interest may have changed; from any thread. */
    void interestChanged(Interest interest);

    /** How many servers, this one included, hold each subscription that is announced. */
    int servers();
}
