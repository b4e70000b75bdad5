package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.RequestInfo;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Takes issuances back. Each key is revoked at account-service before it is noted here; a repeat does no harm. A revocation counts for a
 * key up to a second, so it also ends the key's JWTs that are no newer. Newer ones stay.
 */
@ApplicationScoped
public class Revoking implements DueHandler {
    static final String KIND = "issuance.revoke";

    private final Tenancy tenancy;
    private final IssuanceRepository issuances;
    private final AccountService accountService;
    private final RequestInfo request;
    private final DueTasks due;
    private final Audit audit;
    private final Ids ids;
    private final Clock clock;

    Revoking(
            Tenancy tenancy,
            IssuanceRepository issuances,
            AccountService accountService,
            RequestInfo request,
            DueTasks due,
            Audit audit,
            Ids ids,
            Clock clock) {
        this.tenancy = tenancy;
        this.issuances = issuances;
        this.accountService = accountService;
        this.request = request;
        this.due = due;
        this.audit = audit;
        this.ids = ids;
        this.clock = clock;
    }

    /** Runs work in a transaction of the organisation: a person's, or the background's. */
    private interface InTransaction {
        <T> T run(Function<Scope, T> work);
    }

    /** Revokes these issuances of one account for the caller, those that are good of them. Returns how many. */
    int revoke(String action, String accountId, Collection<String> which, String reason) {
        InTransaction caller = new InTransaction() {
            @Override
            public <T> T run(Function<Scope, T> work) {
                return tenancy.onResource(request.principal(), accountId, work);
            }
        };
        AccountService.Reason why =
                new AccountService.Reason(request.principal().userId(), action, request.requestId());
        return revoke(caller, why, accountId, which, reason);
    }

    private int revoke(
            InTransaction tenant,
            AccountService.Reason why,
            String accountId,
            Collection<String> which,
            String reason) {
        List<IssuanceEntity> going = tenant.run(scope -> issuances.list("id in ?1 and state = 'issued'", which));
        Map<String, Instant> untilByKey = going.stream()
                .filter(row -> row.userPublicKey != null)
                .collect(Collectors.toMap(
                        row -> row.userPublicKey, row -> row.issuedAt, (one, two) -> one.isAfter(two) ? one : two));
        Set<String> voided = going.stream().map(row -> row.id).collect(Collectors.toCollection(HashSet::new));
        untilByKey.forEach((key, last) -> {
            List<IssuanceEntity> ofKey = tenant.run(scope -> issuances.ofKey(accountId, key, clock.instant()));
            boolean newerStays = ofKey.stream().anyMatch(row -> row.issuedAt.isAfter(last));
            accountService.revoke(why, accountId, key, reason, newerStays ? last : null);
            ofKey.stream().filter(row -> !row.issuedAt.isAfter(last)).forEach(row -> voided.add(row.id));
        });
        return tenant.run(scope -> {
            for (String id : voided) {
                IssuanceEntity row = issuances.get(scope, id);
                row.state = "revoked";
                row.revokedAt = clock.instant();
                due.remove(KIND, row.id);
            }
            return voided.size();
        });
    }

    /** Has these revoked after the overlap; in its caller's transaction. */
    void schedule(Scope scope, Collection<String> which, Duration overlap) {
        Instant at = clock.instant().plus(overlap);
        for (IssuanceEntity row : issuances.list("id in ?1 and state = 'issued'", which)) {
            if (row.revokeAt == null || row.revokeAt.isAfter(at)) {
                row.revokeAt = at;
                due.add(scope, KIND, row.id, row.accountId, at);
            }
        }
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void run(DueTasks.Task task) {
        revokeInBackground(task, List.of(task.ref()), "system:rotation", "rotated");
    }

    /** Revokes issuances of the task's account, with an audit event for each of their users. */
    void revokeInBackground(DueTasks.Task task, List<String> which, String actor, String reason) {
        InTransaction background = new InTransaction() {
            @Override
            public <T> T run(Function<Scope, T> work) {
                return tenancy.runAs(task.orgId(), work);
            }
        };
        Map<String, List<IssuanceEntity>> byUser =
                background.run(scope -> issuances.list("id in ?1 and state = 'issued'", which)).stream()
                        .collect(Collectors.groupingBy(row -> row.userId));
        byUser.forEach((user, rows) -> {
            AccountService.Reason why = new AccountService.Reason(actor, "credential.revoke", ids.next("req"));
            int revoked = revoke(
                    background,
                    why,
                    task.accountId(),
                    rows.stream().map(row -> row.id).toList(),
                    reason);
            if (revoked > 0) {
                Map<String, ?> details =
                        Map.of("user", rows.getFirst().userName, "issuances", revoked, "reason", reason);
                background.run(scope -> {
                    audit.success(scope, "credential.revoked", "/v1/users/" + user, details);
                    return null;
                });
            }
        });
    }
}
