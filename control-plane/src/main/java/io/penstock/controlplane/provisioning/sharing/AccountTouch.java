package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.SyncQueue;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Collection;
import org.jboss.logging.Logger;

/**
 * Has the broker told that an account's sharing changed. A statement and no entity, so that the account's own ETag stays: who changes a
 * limit does not lose against who adds an export.
 */
@ApplicationScoped
public class AccountTouch {
    private static final Logger LOG = Logger.getLogger(AccountTouch.class);

    private final SyncQueue queue;
    private final Tenancy tenancy;

    AccountTouch(SyncQueue queue, Tenancy tenancy) {
        this.queue = queue;
        this.tenancy = tenancy;
    }

    /** An account of some organisation that imports what was changed. */
    record Importer(String orgId, String accountId) {}

    /** In the transaction of the change; returns the generation that will have it. */
    long touch(String orgId, String accountId) {
        return queue.touch(orgId, accountId);
    }

    /**
     * After the exporter's change is done, each in its own organisation's transaction. A failure leaves an import in the importer's claims
     * that the exporter's claims no longer allow, which does no harm; the importer's next change clears it.
     */
    void importers(Collection<Importer> importers) {
        for (Importer importer : importers) {
            try {
                tenancy.runAs(importer.orgId(), scope -> touch(importer.orgId(), importer.accountId()));
            } catch (RuntimeException failed) {
                LOG.warnf(
                        "the claims of account %s still contain ended imports, because their update failed: %s",
                        importer.accountId(), failed.toString());
            }
        }
    }
}
