package io.penstock.broker.routing;

/** The answer of a subscription that is asked for one more delivery. */
public enum Claim {
    /** The subscription has had all the messages that it asked for. */
    REFUSED,
    /** The message may be delivered. */
    GRANTED,
    /** The message may be delivered, and the subscription ends with it. */
    LAST
}
