package io.penstock.server;

import java.util.Optional;

/**
 * Detects that another running process has this node's name. A refused route does not prove that: peers also refuse a
 * restarted node until they have closed its old routes. Any thread.
 */
final class DuplicateName {
    /** Longer than peers take to close the routes of a dead process. */
    private static final long STALE_ROUTE_NANOS = 6_000_000_000L;

    private final String self;
    private boolean metNamesake;
    private String peer;
    private long firstRefusal;
    private long lastRefusal;

    DuplicateName(String self) {
        this.self = self;
    }

    /** Notes a refused route; returns a peer that is connected to the other process, once that is certain. */
    synchronized Optional<String> refusedBy(String node, long now) {
        if (node.equals(self)) {
            metNamesake = true;
        } else {
            firstRefusal = peer == null || now - lastRefusal > 10 * STALE_ROUTE_NANOS ? now : firstRefusal;
            lastRefusal = now;
            peer = node;
        }
        return Optional.ofNullable(peer).filter(_ -> metNamesake || lastRefusal - firstRefusal >= STALE_ROUTE_NANOS);
    }
}
