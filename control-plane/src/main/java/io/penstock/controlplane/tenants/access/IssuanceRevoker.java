package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Scope;
import java.util.Collection;

/** Revokes credentials and NATS passwords, which needs account-service and so cannot happen in a transaction. */
public interface IssuanceRevoker {
    /** Queues the revocation in the caller's transaction. It is repeated until it has succeeded. */
    void revokeAfterCommit(Scope scope, Collection<String> issuanceIds);
}
