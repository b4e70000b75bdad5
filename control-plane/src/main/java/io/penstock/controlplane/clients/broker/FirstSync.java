package io.penstock.controlplane.clients.broker;

/** Lets a call on a new account or signing-key group wait until the nodes have its claims. */
public interface FirstSync {
    /** Waits for a few seconds at most. False when account-service still lacks the account. Call it outside any transaction. */
    boolean await(String accountId);

    /** As {@link #await}, until account-service has the group's key. */
    void awaitGroup(String accountId, String groupId);
}
