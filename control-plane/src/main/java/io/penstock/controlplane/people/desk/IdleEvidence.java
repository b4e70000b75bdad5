package io.penstock.controlplane.people.desk;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.org.Closing;
import io.penstock.controlplane.tenants.plan.DirectoryFeed;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/** Finds out since when nobody has used an organisation or paid for it, from billing's meters and the control plane's own records. */
@ApplicationScoped
class IdleEvidence {
    private final Billing billing;
    private final DirectoryFeed directory;
    private final StaffHolds holds;
    private final Closing closing;
    private final ObjectMapper json;
    private final Sql sql;
    private final Ids ids;

    IdleEvidence(
            Billing billing,
            DirectoryFeed directory,
            StaffHolds holds,
            Closing closing,
            ObjectMapper json,
            Sql sql,
            Ids ids) {
        this.billing = billing;
        this.directory = directory;
        this.holds = holds;
        this.closing = closing;
        this.json = json;
        this.sql = sql;
        this.ids = ids;
    }

    sealed interface Finding {}

    record IdleSince(Instant time) implements Finding {}

    /** The organisation has never paid anything, and dunning ended at this time. Activity changes nothing. */
    record UnpaidSince(Instant time) implements Finding {}

    /** The organisation does not expire as it is now. */
    record Exempt() implements Finding {}

    /** Usage may be missing. */
    record Unknown() implements Finding {}

    /** Call it outside any transaction. */
    Finding fromBilling(String org) {
        try {
            directory.flush(org);
            Billing.Answer answer = billing.call(Billing.Call.of(
                    new AccountService.Reason("system:idle-expiry", "billing.read", ids.next("req")),
                    "GET",
                    "/staff/tenants/" + org + "/idleness"));
            if (!answer.ok()) {
                return new Unknown();
            }
            JsonNode report = json.readTree(answer.body());
            if (report.hasNonNull("unpaid_since")) {
                return new UnpaidSince(Instant.parse(report.get("unpaid_since").asText()));
            }
            if (!report.path("may_expire").booleanValue()) {
                return new Exempt();
            }
            JsonNode until = report.path("active_until");
            return report.path("usage_complete").booleanValue()
                    ? new IdleSince(until.isNull() ? Instant.EPOCH : Instant.parse(until.asText()))
                    : new Unknown();
        } catch (ProblemException | IOException | DateTimeParseException away) {
            return new Unknown();
        }
    }

    /** Adds sign-ins, API calls, changes, holds and other organisations' use, in the organisation's transaction. */
    Finding withOwnRecords(String org, Finding metered) {
        if (closing.isClosed(org) || holds.isHeld(org) || hasBlockedMember(org)) {
            return new Exempt();
        }
        // An unpaid organisation is suspended, so its shares carry nothing, and any stranger can make one.
        if (!(metered instanceof UnpaidSince) && sharesWithOthers(org)) {
            return new Exempt();
        }
        if (!(metered instanceof IdleSince(Instant clients))) {
            return metered;
        }
        return new IdleSince(sql.one("""
                select greatest(?2::timestamptz, created_at,
                  (select max(u.last_login_at) from membership m join app_user u on u.id = m.user_id where m.org_id = ?1),
                  (select max(last_used_at) from api_token where org_id = ?1),
                  (select max(last_connected_at) from issuance where org_id = ?1),
                  (select max(time) from audit_event where org_id = ?1 and actor_id <> 'system'))
                from organization where id = ?1
                """, row -> Sql.instant(row, 1), org, clients));
    }

    /** A blocked person cannot answer a warning by signing in. */
    private boolean hasBlockedMember(String org) {
        return sql.exists(
                "select 1 from membership m join app_user u on u.id = m.user_id"
                        + " where m.org_id = ?1 and u.blocked_since is not null limit 1",
                org);
    }

    /** The reader of a share is metered in its own organisation. */
    private boolean sharesWithOthers(String org) {
        return sql.exists("""
                select 1 from (select org_id, state, target_account_id from share
                  union all select org_id, state, target_account_id from stream_share) s
                where s.org_id = ?1 and s.state = 'accepted'
                  and not exists (select from account a where a.id = s.target_account_id and a.org_id = ?1) limit 1
                """, org);
    }
}
