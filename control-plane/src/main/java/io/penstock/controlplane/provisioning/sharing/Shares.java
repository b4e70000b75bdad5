package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** Shares as their exporter makes and takes them back. Runs in its caller's transaction. */
@ApplicationScoped
public class Shares {
    private static final Duration SHORTEST = Duration.ofMinutes(1);

    private final AccountRepository accounts;
    private final ExportRepository exports;
    private final ShareRepository shares;
    private final AccountTouch accountTouch;
    private final Locator locator;
    private final ShareTargets targets;
    private final Ids ids;
    private final Clock clock;

    Shares(
            AccountRepository accounts,
            ExportRepository exports,
            ShareRepository shares,
            AccountTouch accountTouch,
            Locator locator,
            ShareTargets targets,
            Ids ids,
            Clock clock) {
        this.accounts = accounts;
        this.exports = exports;
        this.shares = shares;
        this.accountTouch = accountTouch;
        this.locator = locator;
        this.targets = targets;
        this.ids = ids;
        this.clock = clock;
    }

    /** A share that is decided on but not signed: what account-service is asked for, and the row to be. */
    record Plan(String exporterAccountId, AccountService.ActivationCommand activation, ShareEntity row) {}

    Plan plan(Scope scope, String exportId, ShareResource.ShareCreate form) {
        ExportEntity export = exports.get(scope, exportId);
        AccountEntity exporter = accounts.get(scope, export.accountId);
        ShareTargets.Target target = targets.find(scope, exporter, form);
        String key = target.publicKey();
        if (shares.count("exportId = ?1 and targetPublicKey = ?2 and state <> 'revoked'", exportId, key) > 0) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "The export is shared with that account already.");
        }
        boolean accepted = target.accepted();
        ShareEntity row = new ShareEntity();
        row.id = ids.next("shr");
        row.orgId = scope.orgId();
        row.accountId = exporter.id;
        row.exportId = exportId;
        row.targetPublicKey = key;
        row.targetAccountId = target.accountId();
        row.state = accepted ? "accepted" : "offered";
        row.createdAt = clock.instant();
        row.decidedAt = accepted ? row.createdAt : null;
        row.importerOrgId = accepted ? scope.orgId() : null;
        row.importerAccountId = accepted ? target.accountId() : null;
        row.expiresAt = expiry(row.createdAt, form.expiresIn());
        row.exporterPublicKey = known(exporter);
        row.exporterName = target.exporterName();
        row.subject = export.subject;
        row.type = export.type;
        Exports.describe(row, export);
        row.updatedAt = row.createdAt;
        AccountService.ActivationCommand activation = new AccountService.ActivationCommand(
                key, export.subject, export.type, shares.lastRevoked(exportId, key) + 1, row.expiresAt);
        return new Plan(exporter.id, activation, row);
    }

    Outcome<ShareResource.Share> write(Scope scope, Plan plan, String token) {
        ShareEntity row = plan.row();
        row.token = token;
        locator.add(row.id, scope.orgId(), row.accountId);
        shares.persistAndFlush(row);
        return Outcome.of(view(row))
                .audited(
                        "share.created",
                        "/v1/shares/" + row.id,
                        Map.of(
                                "name",
                                row.exportName,
                                "export_id",
                                row.exportId,
                                "target",
                                row.targetPublicKey,
                                "state",
                                row.state));
    }

    ShareEntity get(Scope scope, String id) {
        ShareEntity row = shares.get(scope, id);
        if ("revoked".equals(row.state)) {
            throw ProblemException.notFound();
        }
        return row;
    }

    Outcome<ShareResource.Share> revoke(Scope scope, String id, String ifMatch, List<AccountTouch.Importer> importers) {
        ShareEntity row = get(scope, id);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        ShareResource.Share before = view(row);
        boolean wasAccepted = row.importerAccountId != null;
        if (wasAccepted) {
            importers.add(new AccountTouch.Importer(row.importerOrgId, row.importerAccountId));
        }
        row.state = "revoked";
        row.revokedSecond = clock.instant().getEpochSecond();
        row.updatedAt = clock.instant();
        accountTouch.touch(scope.orgId(), row.accountId);
        shares.flush();
        Outcome<ShareResource.Share> outcome = Outcome.deleted(before)
                .audited(
                        "share.revoked",
                        "/v1/shares/" + id,
                        Map.of("name", row.exportName, "export_id", row.exportId, "target", row.targetPublicKey));
        return wasAccepted
                ? outcome.affecting(Map.of("shares", 1L)).warning("Imports through this share stop at once.")
                : outcome;
    }

    static String known(AccountEntity account) {
        if (account.publicKey == null) {
            throw ProblemException.of(
                            ErrorCode.UNAVAILABLE,
                            "Account " + account.name + " has no key yet. Try again in a moment.")
                    .header("Retry-After", "2");
        }
        return account.publicKey;
    }

    static String life(Instant created, Instant expires) {
        return expires == null
                ? null
                : Durations.format(Duration.between(created.truncatedTo(ChronoUnit.SECONDS), expires)
                        .toNanos());
    }

    static Instant expiry(Instant created, String text) {
        if (text == null) {
            return null;
        }
        try {
            Duration life = Durations.parse(text);
            if (life.compareTo(SHORTEST) >= 0) {
                return created.plus(life).truncatedTo(ChronoUnit.SECONDS);
            }
        } catch (IllegalArgumentException malformed) {
            throw invalid("expires_in", "duration", malformed.getMessage());
        }
        throw invalid("expires_in", "range", "1m at least");
    }

    static ProblemException invalid(String field, String rule, String reason) {
        return ProblemException.invalid(field, rule, reason);
    }

    static ShareResource.Share view(ShareEntity row) {
        return new ShareResource.Share(
                row.id,
                row.exportId,
                row.accountId,
                row.targetAccountId,
                row.targetPublicKey,
                row.state,
                life(row.createdAt, row.expiresAt),
                row.expiresAt,
                row.decidedAt,
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }
}
