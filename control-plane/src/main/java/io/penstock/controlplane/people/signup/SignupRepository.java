package io.penstock.controlplane.people.signup;

import io.penstock.controlplane.people.bootstrap.OrganizationNames;
import io.quarkus.hibernate.orm.panache.PanacheRepositoryBase;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.util.List;
import java.util.Optional;

/** Sign-ups, found by id, link or address. */
@ApplicationScoped
public class SignupRepository implements PanacheRepositoryBase<SignupEntity, String>, OrganizationNames {
    Optional<SignupEntity> locked(String id) {
        return findByIdOptional(id, LockModeType.PESSIMISTIC_WRITE);
    }

    Optional<SignupEntity> lockedByLink(List<byte[]> linkHashes) {
        for (byte[] hash : linkHashes) {
            Optional<SignupEntity> found = find("linkHash", hash)
                    .withLock(LockModeType.PESSIMISTIC_WRITE)
                    .firstResultOptional();
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    void supersede(String email, String exceptId) {
        update(
                "state = 'superseded' where email = ?1 and id <> ?2 and state in ('pending', 'preparing')",
                email,
                exceptId);
    }

    @Override
    public Optional<String> chosenBy(String directoryId) {
        return find("directoryId = ?1 and state = 'verified' order by createdAt desc", directoryId)
                .firstResultOptional()
                .map(signup -> signup.organizationName);
    }
}
