package io.penstock.accountservice.sync;

import io.penstock.accountservice.store.Accounts;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;

/** Refuses a new tenant-held key or callout while a node would not confine its users. Claims reach every region. */
@ApplicationScoped
public class TenantKeyGate {
    private final SystemConnections system;
    private final Accounts accounts;

    TenantKeyGate(SystemConnections system, Accounts accounts) {
        this.system = system;
        this.accounts = accounts;
    }

    /** Silent nodes count only until the check has passed once, so that a leaked key can be replaced during an outage. */
    public void requireOpen() {
        for (SystemConnection region : system.all()) {
            Optional<Boolean> supported = region.supportsTenantKeys();
            if (supported.isEmpty() && !Transaction.call(accounts::anyHadIdentities)) {
                throw ProblemException.of(
                        503,
                        "broker_unavailable",
                        "a node of region " + region.region() + " does not answer, so its release is unknown");
            }
            if (!supported.orElse(true)) {
                throw ProblemException.of(
                        409,
                        "nodes_outdated",
                        "tenant-held keys and auth callout need release 0.4.0 on every node of region "
                                + region.region() + ", including those that are down");
            }
        }
    }
}
