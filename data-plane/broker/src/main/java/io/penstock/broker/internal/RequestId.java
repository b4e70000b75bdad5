package io.penstock.broker.internal;

/**
 * Identifies one transmission of a client's request from its node to a stream's leader.
 *
 * @param sender the event loop that sent it; random for each process
 * @param generation the stream's
 * @param term the term of the leader that may take it
 * @param attempt grows each time the sender starts again from its oldest open request
 * @param number grows with each request, and stays when the request is resent
 * @param previous the request sent just before it in this attempt, or 0 if all earlier ones are answered
 * @param oldestOpen the sender will not resend a request with a lower number
 * @param repeated whether a leader may have taken it before
 */
public record RequestId(
        Kind kind,
        long sender,
        long generation,
        long term,
        long attempt,
        long number,
        long previous,
        long oldestOpen,
        boolean repeated) {
    /** What the request asks for. Nodes exchange the ordinals. */
    public enum Kind {
        PUBLISH,
        ACK,
        PULL,
        GET,
        /** A message of an atomic or fast batch. The leader confirms only its arrival, and answers the publisher itself. */
        BATCH;

        public boolean isPublish() {
            return this == PUBLISH || this == BATCH;
        }
    }
}
