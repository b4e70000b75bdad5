package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.access.Blocks;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The own row of each person, made at the first sign-in and found by the identity provider's id, never by e-mail. */
@ApplicationScoped
public class Users {
    /** How far the identity provider's clock may be ahead. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private static final String BY_SUB =
            "select id, email, name, deleted_at, profile_changed_at, blocked_since from app_user where sub = ?1";

    private final Sql sql;
    private final Tenancy tenancy;
    private final Ids ids;
    private final Clock clock;

    private record Stored(
            String id, String email, String name, Instant deletedAt, Instant changedAt, boolean blocked) {}

    Users(Sql sql, Tenancy tenancy, Ids ids, Clock clock) {
        this.sql = sql;
        this.tenancy = tenancy;
        this.ids = ids;
        this.clock = clock;
    }

    public Principal principal(String sub, String email, String name) {
        return principal(sub, email, name, clock.instant());
    }

    void seenAsStaff(Principal who) {
        tenancy.asSubject(
                who.sub(),
                who.userId(),
                () -> sql.update(
                        "update app_user set seen_as_staff = true where id = ?1 and not seen_as_staff", who.userId()));
    }

    /** The row follows the claims of an ID token, unless the person changed the profile after {@code issuedAt}. */
    Principal principal(String sub, String email, String name, Instant issuedAt) {
        String fresh = ids.next("usrp");
        return tenancy.asSubject(sub, fresh, () -> {
            Stored stored = sql.first(BY_SUB, Users::read, sub).orElseGet(() -> {
                sql.update(
                        "insert into app_user (id, sub, email, name, created_at, last_login_at)"
                                + " values (?1, ?2, ?3, ?4, ?5, ?5) on conflict (sub) do nothing",
                        fresh,
                        sub,
                        email,
                        name,
                        clock.instant());
                return sql.one(BY_SUB, Users::read, sub);
            });
            String id = stored.id();
            if (stored.deletedAt() != null) {
                throw ProblemException.of(
                        ErrorCode.UNAUTHENTICATED, "The person was deleted. Sign up again to come back.");
            }
            if (stored.blocked()) {
                throw Blocks.refusal();
            }
            if (stored.changedAt() != null
                    && issuedAt.isBefore(stored.changedAt().plus(CLOCK_SKEW))) {
                return new Principal(id, sub, stored.email(), stored.name());
            }
            if (!email.equals(stored.email()) || !name.equals(stored.name())) {
                sql.update("update app_user set email = ?2, name = ?3 where id = ?1", id, email, name);
            }
            return new Principal(id, sub, email, name);
        });
    }

    private static Stored read(ResultSet row) throws SQLException {
        return new Stored(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                Sql.instant(row, 4),
                Sql.instant(row, 5),
                Sql.instant(row, 6) != null);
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
                () -> sql.update(
                        "update app_user set " + assignments
                                + ", profile_changed_at = ?3 where id = ?1 and deleted_at is null",
                        who.userId(),
                        value,
                        clock.instant()));
    }

    /** Whether this user of the identity provider has signed in and is not deleted. */
    boolean exists(String sub) {
        return find(sub).isPresent();
    }

    /** Empty for somebody who never signed in or is deleted. */
    Optional<Principal> find(String sub) {
        return tenancy.asSubject(sub, "", () -> sql.first(BY_SUB + " and deleted_at is null", Users::read, sub))
                .map(stored -> new Principal(stored.id(), sub, stored.email(), stored.name()));
    }

    void requireUnblocked(Principal who) {
        if (tenancy.asUser(who, () -> sql.one(BY_SUB, Users::read, who.sub())).blocked()) {
            throw Blocks.refusal();
        }
    }

    void signedIn(Principal who) {
        tenancy.asUser(
                who,
                () -> sql.update(
                        "update app_user set last_login_at = ?2 where id = ?1", who.userId(), clock.instant()));
    }
}
