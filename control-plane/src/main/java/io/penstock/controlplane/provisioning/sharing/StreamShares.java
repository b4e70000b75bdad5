package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stream shares as their owner makes and revokes them. Runs in its caller's transaction. */
@ApplicationScoped
class StreamShares {
    private final AccountRepository accounts;
    private final AccountViews accountViews;
    private final SharingRoom room;
    private final StreamShareRepository shares;
    private final AccountSharing sharing;
    private final ShareTargets targets;
    private final StreamOffers offers;
    private final AccountTouch accountTouch;
    private final Locator locator;
    private final Clock clock;

    StreamShares(
            AccountRepository accounts,
            AccountViews accountViews,
            SharingRoom room,
            StreamShareRepository shares,
            AccountSharing sharing,
            ShareTargets targets,
            StreamOffers offers,
            AccountTouch accountTouch,
            Locator locator,
            Clock clock) {
        this.accounts = accounts;
        this.accountViews = accountViews;
        this.room = room;
        this.shares = shares;
        this.sharing = sharing;
        this.targets = targets;
        this.offers = offers;
        this.accountTouch = accountTouch;
        this.locator = locator;
        this.clock = clock;
    }

    /** The row of a new share, not signed and not stored. */
    StreamShareEntity draft(
            Scope scope, String accountId, String id, StreamShareResource.StreamShareCreate form, Instant now) {
        AccountEntity owner = accounts.get(scope, accountId);
        ShareTargets.Target target = targets.find(
                scope,
                owner,
                new ShareResource.ShareCreate(
                        form.targetAccountId(), form.targetPublicKey(), form.autoAccept(), form.expiresIn()));
        if (form.mirror() != null && !target.accepted()) {
            throw Shares.invalid(
                    "mirror",
                    "accepted",
                    "only for a share that is accepted at once; the target can make the mirror when it accepts");
        }
        StreamShareEntity row = new StreamShareEntity();
        row.id = id;
        row.orgId = scope.orgId();
        row.accountId = accountId;
        row.stream = form.stream();
        row.targetPublicKey = target.publicKey();
        row.targetAccountId = target.accountId();
        row.state = target.accepted() ? "accepted" : "offered";
        row.createdAt = now;
        row.updatedAt = now;
        row.decidedAt = target.accepted() ? now : null;
        row.importerOrgId = target.accepted() ? scope.orgId() : null;
        row.importerAccountId = target.accepted() ? target.accountId() : null;
        row.expiresAt = Shares.expiry(now, form.expiresIn());
        row.exporterPublicKey = Shares.known(owner);
        row.exporterName = target.exporterName();
        row.apiToken = "";
        row.deliverToken = "";
        return row;
    }

    /** The stored share of the same stream to the same target. */
    Optional<StreamShareEntity> twin(StreamShareEntity draft) {
        return shares.find(
                        "accountId = ?1 and stream = ?2 and targetPublicKey = ?3",
                        draft.accountId,
                        draft.stream,
                        draft.targetPublicKey)
                .firstResultOptional();
    }

    Outcome<StreamShareResource.StreamShare> store(Scope scope, StreamShareEntity row) {
        // The account's row is locked first, so that two calls cannot both take its last exports.
        accountTouch.touch(scope.orgId(), row.accountId);
        twin(row).ifPresent(there -> replace(there, row));
        requireRoom(scope, row);
        if (row.importerAccountId != null) {
            offers.admit(scope, accounts.get(scope, row.importerAccountId), row);
        }
        locator.add(row.id, scope.orgId(), row.accountId);
        shares.persistAndFlush(row);
        return Outcome.of(view(row))
                .audited(
                        "stream_share.created",
                        StreamShareResource.PATH + row.id,
                        Map.of("name", row.stream, "target", row.targetPublicKey, "state", row.state));
    }

    /** The share of an earlier stream gives way. Its activations are void, because the new exports revoke older ones. */
    private void replace(StreamShareEntity there, StreamShareEntity row) {
        if (!there.streamGone && (there.streamBirth == null || there.streamBirth.equals(row.streamBirth))) {
            throw ProblemException.of(
                    ErrorCode.ALREADY_EXISTS, "The stream is shared with that account already, as " + there.id + ".");
        }
        shares.delete(there);
        locator.remove(there.id);
        shares.flush();
    }

    /** Nothing happens when the share has this stream already. */
    Outcome<StreamShareResource.StreamShare> carryOver(Scope scope, String id, String birth) {
        accountTouch.touch(scope.orgId(), shares.get(scope, id).accountId);
        StreamShareEntity row = shares.locked(scope, id);
        if (row.isExpired(clock.instant())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The share has expired. Revoke it, and share the stream again.");
        }
        StreamShareResource.StreamShare before = view(row);
        if (birth.equals(row.streamBirth) && !row.streamGone) {
            return Outcome.changed(before, before);
        }
        var _ = shares.bind(row, birth, false);
        row.streamBirth = birth;
        row.streamGone = false;
        row.updatedAt = clock.instant();
        shares.flush();
        return Outcome.changed(before, view(row))
                .audited(
                        "stream_share.carried_over",
                        StreamShareResource.PATH + id,
                        Map.of("name", row.stream, "target", row.targetPublicKey));
    }

    private void requireRoom(Scope scope, StreamShareEntity row) {
        AccountEntity account = accounts.get(scope, row.accountId);
        if (!accountViews.limits(account).wildcardExports()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "A stream share needs the account's limit wildcard_exports to be true.");
        }
        if (!SubjectPatterns.isPattern(StreamShareSubjects.requests(row)) || row.stream.contains("{{")) {
            throw Shares.invalid(
                    "stream",
                    "subject",
                    "the name must fit into an export's subject: at most 204 characters, without {{ and control characters");
        }
        List<ExportEntity> others = sharing.exports(row.accountId);
        List<ExportEntity> added = StreamShareSubjects.exports(row);
        room.require(account, Limit.EXPORTS, others.size(), added.size());
        added.forEach(export -> SharingRules.check(export, others, true));
    }

    Outcome<StreamShareResource.StreamShare> revoke(
            Scope scope, String id, String ifMatch, List<AccountTouch.Importer> importers) {
        StreamShareEntity row = shares.get(scope, id);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        Outcome<StreamShareResource.StreamShare> outcome = Outcome.deleted(view(row))
                .audited(
                        "stream_share.revoked",
                        StreamShareResource.PATH + id,
                        Map.of("name", row.stream, "target", row.targetPublicKey));
        accountTouch.touch(scope.orgId(), row.accountId);
        shares.delete(row);
        locator.remove(id);
        shares.flush();
        if (row.importerAccountId == null) {
            return outcome;
        }
        importers.add(new AccountTouch.Importer(row.importerOrgId, row.importerAccountId));
        return outcome.affecting(Map.of("shares", 1L))
                .warning("Mirrors and sources that use this share stall. They keep the messages that they have.");
    }

    StreamShareResource.StreamShare view(StreamShareEntity row) {
        return new StreamShareResource.StreamShare(
                row.id,
                row.accountId,
                row.stream,
                row.targetAccountId,
                row.targetPublicKey,
                row.shownState(clock.instant()),
                StreamShareSubjects.external(row),
                Shares.life(row.createdAt, row.expiresAt),
                row.expiresAt,
                row.decidedAt,
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }
}
