package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Map;

/** Shares as their target sees them: what is offered and nothing else of the exporter. Runs in its caller's transaction. */
@ApplicationScoped
public class Offers {
    private final AccountRepository accounts;
    private final ShareRepository shares;
    private final ImportRepository imports;
    private final AccountTouch accountTouch;
    private final Audit audit;
    private final Clock clock;

    Offers(
            AccountRepository accounts,
            ShareRepository shares,
            ImportRepository imports,
            AccountTouch accountTouch,
            Audit audit,
            Clock clock) {
        this.accounts = accounts;
        this.shares = shares;
        this.imports = imports;
        this.accountTouch = accountTouch;
        this.audit = audit;
        this.clock = clock;
    }

    Paging.Page<OfferResource.Offer> list(Scope scope, String accountId, Paging paging, Window window) {
        AccountEntity account = accounts.get(scope, accountId);
        return paging.page(window, shares.offers(account, window), row -> row.id, row -> view(scope, account, row));
    }

    OfferResource.Offer get(Scope scope, String accountId, String shareId) {
        AccountEntity account = accounts.get(scope, accountId);
        return view(scope, account, shares.offered(account, shareId));
    }

    Outcome<OfferResource.Offer> decide(Scope scope, String accountId, String shareId, boolean accept) {
        AccountEntity account = accounts.get(scope, accountId);
        ShareEntity row = shares.offered(account, shareId);
        OfferResource.Offer before = view(scope, account, row);
        long used = imports.count("shareId", shareId);
        decide(scope, account, row, accept);
        Outcome<OfferResource.Offer> outcome = Outcome.changed(before, view(scope, account, row));
        return accept || used == 0
                ? outcome
                : outcome.affecting(Map.of("imports", used)).warning("Imports through this offer stop at once.");
    }

    /** Nothing happens when it is decided like that already. */
    void decide(Scope scope, AccountEntity account, ShareEntity row, boolean accept) {
        String state = accept ? "accepted" : "declined";
        if (state.equals(row.state)) {
            return;
        }
        if (row.isOver(clock.instant())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The offer has expired. Ask the exporter for a new one.");
        }
        row.state = state;
        row.decidedAt = clock.instant();
        row.importerOrgId = accept ? scope.orgId() : null;
        row.importerAccountId = accept ? account.id : null;
        row.updatedAt = row.decidedAt;
        shares.flush();
        if (imports.count("shareId", row.id) > 0) {
            accountTouch.touch(scope.orgId(), account.id);
        }
        audit.success(
                scope,
                "offer." + state,
                "/v1/accounts/" + account.id + "/offers/" + row.id,
                Map.of("name", row.exportName, "exporter", row.exporterPublicKey));
    }

    private OfferResource.Offer view(Scope scope, AccountEntity account, ShareEntity row) {
        return new OfferResource.Offer(
                row.id,
                account.id,
                row.orgId.equals(scope.orgId()) ? row.accountId : null,
                row.exporterPublicKey,
                row.exporterName,
                row.exportName,
                row.subject,
                row.type,
                row.description,
                row.responseType,
                row.accountTokenPosition,
                row.state,
                row.expiresAt,
                imports.count("shareId", row.id),
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }
}
