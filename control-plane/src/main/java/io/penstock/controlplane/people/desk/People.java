package io.penstock.controlplane.people.desk;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.TextPatterns;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds people in all organisations. An erased person is not found. */
@ApplicationScoped
class People {
    private static final String SELECT =
            "select id, sub, email, name, created_at, last_login_at, blocked_since from app_user where deleted_at is null";

    private final Tenancy tenancy;
    private final Sql sql;

    record Found(Principal principal, PersonResource.StaffPerson shown) {}

    People(Tenancy tenancy, Sql sql) {
        this.tenancy = tenancy;
        this.sql = sql;
    }

    /** Newest first, and one more than the window holds. */
    List<Found> search(String text, Window window) {
        return tenancy.staff(() -> sql.list(
                SELECT
                        + " and concat_ws(E'\\n', id, email, name) ~ ?1 and (?2 = '' or id < ?2) order by id desc limit ?3",
                People::read,
                TextPatterns.anyCase(Mailboxes.bare(text)),
                Objects.requireNonNullElse(window.after(), ""),
                window.size() + 1));
    }

    Optional<Found> find(String id) {
        return id.matches("\\w{1,64}")
                ? tenancy.staff(() -> sql.first(SELECT + " and id = ?1", People::read, id))
                : Optional.empty();
    }

    /** Those who have had a staff session and are not blocked. Some may have lost the role since. */
    List<Principal> seenAsStaff() {
        return tenancy.staff(() -> sql.list(
                SELECT + " and seen_as_staff and blocked_since is null",
                row -> read(row).principal()));
    }

    Found get(String id) {
        return find(id).orElseThrow(ProblemException::notFound);
    }

    /** By id or by the whole address. */
    Found named(String field, String typed) {
        String name = Mailboxes.bare(typed);
        List<Found> found = tenancy.staff(
                () -> sql.list(SELECT + " and (id = ?1 or lower(email) = lower(?1)) limit 2", People::read, name));
        if (found.size() != 1) {
            throw ProblemException.invalid(
                    field,
                    "person",
                    found.isEmpty()
                            ? "nobody with this address has signed in; ask the person to sign up first"
                            : "two people have had this address; give the person's id");
        }
        return found.getFirst();
    }

    private static Found read(ResultSet row) throws SQLException {
        Principal who = new Principal(row.getString(1), row.getString(2), row.getString(3), row.getString(4));
        return new Found(
                who,
                new PersonResource.StaffPerson(
                        who.userId(),
                        who.email(),
                        who.name(),
                        Sql.instant(row, 5),
                        Sql.instant(row, 6),
                        Sql.instant(row, 7)));
    }
}
