package io.penstock.broker.routing;

/** Tells other servers what this node subscribes to. */
@FunctionalInterface
public interface InterestAnnouncer {

    /** The weight of this interest may have changed; from any thread. */
    void interestChanged(Interest interest);
}
