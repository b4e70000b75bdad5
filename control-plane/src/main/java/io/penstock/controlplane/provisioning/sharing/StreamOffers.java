package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/** Stream shares as their target sees and decides them. Runs in its caller's transaction. */
@ApplicationScoped
class StreamOffers {
    private final AccountRepository accounts;
    private final SharingRoom room;
    private final StreamShareRepository shares;
    private final AccountSharing sharing;
    private final AccountTouch accountTouch;
    private final Clock clock;

    StreamOffers(
            AccountRepository accounts,
            SharingRoom room,
            StreamShareRepository shares,
            AccountSharing sharing,
            AccountTouch accountTouch,
            Clock clock) {
        this.accounts = accounts;
        this.room = room;
        this.shares = shares;
        this.sharing = sharing;
        this.accountTouch = accountTouch;
        this.clock = clock;
    }

    Paging.Page<StreamOfferResource.StreamOffer> list(Scope scope, String accountId, Paging paging, Window window) {
        return paging.page(
                window,
                shares.offers(accounts.get(scope, accountId), window),
                row -> row.id,
                row -> view(scope, accountId, row));
    }

    StreamOfferResource.StreamOffer get(Scope scope, String accountId, String id) {
        return view(scope, accountId, shares.offered(accounts.get(scope, accountId), id));
    }

    /** Nothing happens when it is decided like that already. */
    Outcome<StreamOfferResource.StreamOffer> decide(Scope scope, String accountId, String id, boolean accept) {
        AccountEntity account = accounts.get(scope, accountId);
        StreamShareEntity row = shares.offered(account, id);
        StreamOfferResource.StreamOffer before = view(scope, accountId, row);
        if (accept && row.isExpired(clock.instant())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The offer has expired. Ask the stream's owner for a new one.");
        }
        if (accept && row.streamGone) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The stream was deleted. Ask its owner to share the present one.");
        }
        String state = accept ? "accepted" : "declined";
        if (state.equals(row.state)) {
            return Outcome.changed(before, before);
        }
        boolean stops = row.importerAccountId != null;
        if (accept) {
            admit(scope, account, row);
        } else if (stops) {
            accountTouch.touch(scope.orgId(), accountId);
        }
        row.state = state;
        row.decidedAt = clock.instant();
        row.updatedAt = row.decidedAt;
        row.importerOrgId = accept ? scope.orgId() : null;
        row.importerAccountId = accept ? accountId : null;
        shares.flush();
        Outcome<StreamOfferResource.StreamOffer> outcome = Outcome.changed(before, view(scope, accountId, row))
                .audited(
                        "stream_offer." + state,
                        "/v1/accounts/" + accountId + "/stream-offers/" + id,
                        Map.of("name", row.stream, "exporter", row.exporterPublicKey));
        return stops ? outcome.warning("Mirrors and sources that use this offer stall.") : outcome;
    }

    /** Checks that the share's imports fit into the account, and queues its claims. */
    void admit(Scope scope, AccountEntity account, StreamShareEntity row) {
        accountTouch.touch(scope.orgId(), account.id);
        List<ImportEntity> others = sharing.imports(account.id);
        List<ImportEntity> added = StreamShareSubjects.imports(row);
        room.require(account, Limit.IMPORTS, others.size(), added.size());
        added.forEach(one -> SharingRules.check(one, others));
    }

    private StreamOfferResource.StreamOffer view(Scope scope, String accountId, StreamShareEntity row) {
        return new StreamOfferResource.StreamOffer(
                row.id,
                accountId,
                row.orgId.equals(scope.orgId()) ? row.accountId : null,
                row.exporterPublicKey,
                row.exporterName,
                row.stream,
                row.shownState(clock.instant()),
                StreamShareSubjects.external(row),
                row.expiresAt,
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }
}
