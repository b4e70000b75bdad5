package io.penstock.broker.routing;

import io.penstock.broker.Connection;
import io.penstock.broker.internal.LinkProbe;
import io.penstock.broker.internal.WorkerLink;

/** A client's connection or a leaf link, as the end of a {@link WorkerLink}. */
public interface LinkEnd extends Connection {
    /** From any thread. */
    long linkId();

    /** Adds its link to the headers of a pull request. On the connection's loop. */
    byte[] withLink(byte[] headers);

    /**
     * A consumer's leader wants an answer once the output is short. From any thread.
     *
     * @param account the consumer's
     * @param mayStop whether this connection may stop a consumer that has other subscribers
     */
    void probed(RoutingAccount account, LinkProbe probe, boolean mayStop);
}
