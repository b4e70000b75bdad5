package io.penstock.broker.account;

import io.penstock.broker.Connection;

/** A connection that is bound to an account. */
public interface BoundConnection extends Connection {

    /** The account's limits have changed; from any thread. */
    void accountLimitsChanged();
}
