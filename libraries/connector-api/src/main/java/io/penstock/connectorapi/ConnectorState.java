package io.penstock.connectorapi;

/** What a connector is doing. */
public enum ConnectorState implements WireName {
    /** No worker has started it yet. */
    WAITING,
    RUNNING,
    /** A failure that may pass is being retried. */
    RETRYING,
    /** The connector cannot go on until somebody acts. */
    STALLED,
    /** Only the control plane sets this state. */
    PAUSED
}
