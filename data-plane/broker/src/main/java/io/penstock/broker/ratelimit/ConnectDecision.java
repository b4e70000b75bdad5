package io.penstock.broker.ratelimit;

/** What the connect rates make of a new connection. */
public sealed interface ConnectDecision {
    /** It may go on at once. */
    record Admitted() implements ConnectDecision {}

    /** It may go on after a wait. */
    record Delayed(RateLimit cause, long nanos) implements ConnectDecision {}

    /** It would have to wait too long. */
    record Refused(RateLimit cause) implements ConnectDecision {
        /** What the client is told. */
        public String error() {
            return "Connect Rate Exceeded: " + cause.describe();
        }
    }
}
