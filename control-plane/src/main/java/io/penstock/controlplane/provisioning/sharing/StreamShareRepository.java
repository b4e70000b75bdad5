package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Stream shares: those of the own accounts, and through {@link #offered} those made to them. */
@ApplicationScoped
public class StreamShareRepository extends TenantRepository<StreamShareEntity> {
    /** A share made to this own account, or 404. */
    StreamShareEntity offered(AccountEntity account, String id) {
        return find("id = ?1 and targetPublicKey = ?2", id, keyOf(account))
                .firstResultOptional()
                .orElseThrow(ProblemException::notFound);
    }

    List<StreamShareEntity> offers(AccountEntity account, Window window) {
        return find(
                        "targetPublicKey = ?1 and id > ?2 order by id",
                        keyOf(account),
                        window.after() == null ? "" : window.after())
                .page(0, window.size() + 1)
                .list();
    }

    private static String keyOf(AccountEntity account) {
        return account.publicKey == null ? "" : account.publicKey;
    }
}
