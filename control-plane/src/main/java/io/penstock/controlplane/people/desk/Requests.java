package io.penstock.controlplane.people.desk;

import io.penstock.controlplane.commerce.staff.ApprovalWanted;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The requests that wait for a second staff member. */
@ApplicationScoped
class Requests {
    private static final Duration LIFE = Duration.ofDays(3);

    /** A request whose approving process died can be approved again or withdrawn after this time. */
    private static final Duration LEASE = Duration.ofMinutes(5);

    private static final String PENDING = "state = 'pending' and expires_at > ?1";

    private final Tenancy tenancy;
    private final RequestedActions actions;
    private final Sql sql;
    private final Ids ids;
    private final Clock clock;
    private final Event<ApprovalWanted> approvals;

    Requests(
            Tenancy tenancy, RequestedActions actions, Sql sql, Ids ids, Clock clock, Event<ApprovalWanted> approvals) {
        this.tenancy = tenancy;
        this.actions = actions;
        this.sql = sql;
        this.ids = ids;
        this.clock = clock;
        this.approvals = approvals;
    }

    /** {@code state} is {@code expired} for a pending request whose time is over. */
    record Stored(
            String id,
            Requested wanted,
            String note,
            String requesterId,
            String requester,
            Instant createdAt,
            Instant expiresAt,
            String state,
            String decidedBy) {}

    Stored create(Requested wanted, String note, Principal staff) {
        requireNotAbout(wanted, staff);
        actions.check(wanted);
        String id = ids.next("sreq");
        Instant now = clock.instant();
        int added = tenancy.staff(() -> {
            sql.lock("staff requests");
            return sql.update(
                    "insert into staff_request (id, action, org_id, person_id, note, requester_id, requester, created_at, expires_at)"
                            + " select ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?1, ?9 where not exists (select from staff_request where "
                            + PENDING + " and action = ?3 and org_id = ?4 and person_id = ?5)",
                    now,
                    id,
                    wanted.action().code(),
                    wanted.orgId(),
                    wanted.personId(),
                    note,
                    staff.userId(),
                    staff.label(),
                    now.plus(LIFE));
        });
        if (added == 0) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "The same request is waiting for approval already.");
        }
        actions.announce(wanted);
        approvals.fire(
                new ApprovalWanted("A request to " + wanted.action().code().replace('_', ' ')));
        return get(id);
    }

    /** A request whose action is refused stays pending. */
    Stored approve(Stored request, Principal staff) {
        if (request.requesterId().equals(staff.userId())) {
            throw ProblemException.conflict("Another staff member must approve your request.");
        }
        requireNotAbout(request.wanted(), staff);
        changePending(request.id(), "busy_until = ?3", clock.instant().plus(LEASE));
        try {
            actions.carryOut(request.wanted());
        } catch (RuntimeException failed) {
            tenancy.staff(
                    () -> sql.update("update staff_request set busy_until = 'epoch' where id = ?1", request.id()));
            throw failed;
        }
        tenancy.staff(() -> sql.update(
                "update staff_request set state = 'approved', decided_by = ?2 where id = ?1",
                request.id(),
                staff.label()));
        return get(request.id());
    }

    Stored withdraw(Stored request, Principal staff) {
        changePending(request.id(), "state = 'withdrawn', decided_by = ?3", staff.label());
        return get(request.id());
    }

    private void changePending(String id, String assignments, Object value) {
        int changed = tenancy.staff(() -> sql.update(
                "update staff_request set " + assignments + " where id = ?2 and busy_until <= ?1 and " + PENDING,
                clock.instant(),
                id,
                value));
        if (changed == 0) {
            String state = get(id).state();
            throw ProblemException.conflict(
                    "pending".equals(state) ? "The request is being carried out." : "The request is " + state + ".");
        }
    }

    private static void requireNotAbout(Requested wanted, Principal staff) {
        if (wanted.personId().equals(staff.userId())) {
            throw ProblemException.conflict("You cannot ask for or approve an action on yourself.");
        }
    }

    Stored get(String id) {
        Optional<Stored> found = id.matches("\\w{1,64}")
                ? tenancy.staff(() -> sql.first("select * from staff_request where id = ?1", this::read, id))
                : Optional.empty();
        return found.orElseThrow(ProblemException::notFound);
    }

    /** Newest first, and one more than the window holds. */
    List<Stored> list(boolean onlyPending, Window window) {
        return tenancy.staff(() -> sql.list(
                "select * from staff_request where (not ?2 or " + PENDING
                        + ") and (?3 = '' or id < ?3) order by id desc limit ?4",
                this::read,
                clock.instant(),
                onlyPending,
                Objects.requireNonNullElse(window.after(), ""),
                window.size() + 1));
    }

    private Stored read(ResultSet row) throws SQLException {
        Instant expiresAt = Sql.instant(row, "expires_at");
        String state = row.getString("state");
        return new Stored(
                row.getString("id"),
                new Requested(
                        Requested.Action.of(row.getString("action")),
                        row.getString("org_id"),
                        row.getString("person_id")),
                row.getString("note"),
                row.getString("requester_id"),
                row.getString("requester"),
                Sql.instant(row, "created_at"),
                expiresAt,
                "pending".equals(state) && !expiresAt.isAfter(clock.instant()) ? "expired" : state,
                row.getString("decided_by"));
    }
}
