package io.penstock.broker.routing;

import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;

/** A link to a leaf node or to a hub as the router uses it. Its answers do not change once it has subscriptions. */
public interface LeafEndpoint extends LinkEnd {
    /** The cluster at the other end as one token of ASCII. Nothing that came from it goes back to it. */
    String peerCluster();

    /** Whether this side is the spoke: the link then serves this node alone, and nothing of it crosses routes. */
    boolean isSpoke();

    /** Whether it gets neither the interest nor the messages of other leaf nodes. */
    boolean isIsolated();

    /** The name of the server at the other end. */
    String peerName();

    /** Whether that server understands {@link QueueRelay#isLinkMark link marks}. */
    boolean relaysQueues();

    /** Whether that server continues the trace of a message. */
    boolean tracesMessages();

    /** What {@link LeafInterest#weight} answers for this link may have changed; from any thread. */
    void interestChanged(LeafInterest.Key key);

    /**
     * Adds a message to the lane's output for this link.
     *
     * @param subject the subject that the other server routes it by
     * @param place by which {@link Envelope#choices} names the link
     * @return false when the link does not take it
     */
    boolean deliver(Lane from, Envelope message, Slice subject, int place);
}
