package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.platform.tenancy.Scope;
import java.util.List;

/** An organisation's accounts as its plan sees them. Every method runs in its caller's transaction. */
public interface PooledAccounts {
    /**
     * @param share what the account takes of each pooled limit, and its value of each ceiling
     * @param held the part of {@code share} that its limits no longer give it, but that it may still use
     */
    record Entry(
            String id, String name, String projectId, String publicKey, boolean deleted, Amounts share, Amounts held) {}

    /** All accounts that are not purged, in order of ids. */
    List<Entry> of(Scope scope);

    /** Gives each account the restriction and the rates that the entitlement asks for, and the hold of staff. Queues those that changed for the broker. */
    void restrict(Scope scope, Entitlement entitlement);

    /** Whether the broker has yet to confirm a changed restriction. */
    boolean enforcing(Scope scope);
}
