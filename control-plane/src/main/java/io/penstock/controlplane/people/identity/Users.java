package io.penstock.controlplane.people.identity;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The own row of each person, made at the first sign-in and found by the identity provider's id, never by e-mail. */
@ApplicationScoped
public class Users {
    /** How far the identity provider's clock may be ahead. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private static final String BY_SUB =
            "select id, email, name, deleted_at, profile_changed_at from app_user where sub = ?1";

    private final EntityManager database;
    private final Tenancy tenancy;
    private final Ids ids;
    private final Clock clock;

    Users(EntityManager database, Tenancy tenancy, Ids ids, Clock clock) {
        this.database = database;
        this.tenancy = tenancy;
        this.ids = ids;
        this.clock = clock;
    }

    public Principal principal(String sub, String email, String name) {
        return principal(sub, email, name, clock.instant());
    }

    /** The row follows the claims of an ID token, unless the person changed the profile after {@code issuedAt}. */
    Principal principal(String sub, String email, String name, Instant issuedAt) {
        String fresh = ids.next("usrp");
        return tenancy.asSubject(sub, fresh, () -> {
            List<?> found =
                    database.createNativeQuery(BY_SUB).setParameter(1, sub).getResultList();
            if (found.isEmpty()) {
                database.createNativeQuery("insert into app_user (id, sub, email, name, created_at, last_login_at)"
                                + " values (?1, ?2, ?3, ?4, ?5, ?5) on conflict (sub) do nothing")
                        .setParameter(1, fresh)
                        .setParameter(2, sub)
                        .setParameter(3, email)
                        .setParameter(4, name)
                        .setParameter(5, clock.instant())
                        .executeUpdate();
                found = database.createNativeQuery(BY_SUB).setParameter(1, sub).getResultList();
            }
            Object[] row = (Object[]) found.getFirst();
            String id = (String) row[0];
            if (row[3] != null) {
                throw ProblemException.of(
                        ErrorCode.UNAUTHENTICATED, "The person was deleted. Sign up again to come back.");
            }
            if (row[4] instanceof Instant changed && issuedAt.isBefore(changed.plus(CLOCK_SKEW))) {
                return new Principal(id, sub, (String) row[1], (String) row[2]);
            }
            if (!email.equals(row[1]) || !name.equals(row[2])) {
                database.createNativeQuery("update app_user set email = ?2, name = ?3 where id = ?1")
                        .setParameter(1, id)
                        .setParameter(2, email)
                        .setParameter(3, name)
                        .executeUpdate();
            }
            return new Principal(id, sub, email, name);
        });
    }

    void rename(Principal who, String name) {
        change(who, "name = ?2", name);
    }

    /** A person without a name is called by the address. */
    void changeEmail(Principal who, String email) {
        change(who, "email = ?2, name = case when name = email then ?2 else name end", email);
    }

    private void change(Principal who, String assignments, String value) {
        tenancy.asUser(
                who,
                () -> database.createNativeQuery("update app_user set " + assignments
                                + ", profile_changed_at = ?3 where id = ?1 and deleted_at is null")
                        .setParameter(1, who.userId())
                        .setParameter(2, value)
                        .setParameter(3, clock.instant())
                        .executeUpdate());
    }

    /** Whether this user of the identity provider has signed in and is not deleted. */
    boolean exists(String sub) {
        return tenancy.asSubject(
                sub,
                "",
                () -> !database.createNativeQuery(BY_SUB + " and deleted_at is null")
                        .setParameter(1, sub)
                        .getResultList()
                        .isEmpty());
    }

    void signedIn(Principal who) {
        tenancy.asUser(
                who,
                () -> database.createNativeQuery("update app_user set last_login_at = ?2 where id = ?1")
                        .setParameter(1, who.userId())
                        .setParameter(2, clock.instant())
                        .executeUpdate());
    }
}
