package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Tuple;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** Users of one organisation's accounts. */
@ApplicationScoped
public class UserRepository extends TenantRepository<UserEntity> {
    /** The user; 404 for a deleted one too. */
    @Override
    public UserEntity get(Scope scope, String id) {
        UserEntity row = super.get(scope, id);
        if (row.deletedAt != null) {
            throw ProblemException.notFound();
        }
        return row;
    }

    /** The user, for nobody else to change until the transaction ends: waits for whoever is at it. */
    UserEntity held(Scope scope, String id) {
        UserEntity row = get(scope, id);
        getEntityManager().refresh(row, LockModeType.PESSIMISTIC_WRITE);
        return row;
    }

    /** How many users each group has; groups without are left out. */
    Map<String, Long> countByGroup(Collection<String> groupIds) {
        if (groupIds.isEmpty()) {
            return Map.of();
        }
        return getEntityManager()
                .createQuery(
                        "select groupId, count(*) from UserEntity where groupId in ?1 and deletedAt is null group by groupId",
                        Tuple.class)
                .setParameter(1, groupIds)
                .getResultList()
                .stream()
                .collect(Collectors.toMap(row -> row.get(0, String.class), row -> row.get(1, Long.class)));
    }
}
