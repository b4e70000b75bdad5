package io.penstock.broker.account;

import io.penstock.broker.routing.InterestAnnouncer;

/** The cluster's part in the accounts of this node. */
public interface ClusterInterest extends InterestAnnouncer {

    /** An account was made; other nodes may have announced interest in it before it was removed. */
    void accountCreated(LocalAccount account);
}
