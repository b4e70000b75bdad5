package io.penstock.controlplane.provisioning.sharing;

import io.penstock.claims.KeyType;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.streams.stream.StreamAccess;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** The steps of sharing a stream: checks, signatures, the row and the mirror. Each has its own transaction. */
@ApplicationScoped
class StreamSharing {
    private final Caller caller;
    private final StreamAccess streams;
    private final StreamShares shares;
    private final SharedMirrors mirrors;
    private final AccountService accountService;
    private final Commands commands;
    private final Ids ids;
    private final Clock clock;

    StreamSharing(
            Caller caller,
            StreamAccess streams,
            StreamShares shares,
            SharedMirrors mirrors,
            AccountService accountService,
            Commands commands,
            Ids ids,
            Clock clock) {
        this.caller = caller;
        this.streams = streams;
        this.shares = shares;
        this.mirrors = mirrors;
        this.accountService = accountService;
        this.commands = commands;
        this.ids = ids;
        this.clock = clock;
    }

    DryRun tryShare(String account, StreamShareResource.StreamShareCreate form) {
        DryRun.requireKey(KeyType.ACCOUNT, "target_public_key", form.targetPublicKey());
        return tryShare(account, form, birthOfShareable(account, form.stream()));
    }

    private DryRun tryShare(String account, StreamShareResource.StreamShareCreate form, String birth) {
        String id = ids.next("sshr");
        Function<Scope, StreamShareEntity> draft = scope -> {
            StreamShareEntity row = shares.draft(scope, account, id, form, clock.instant());
            row.streamBirth = birth;
            return row;
        };
        DryRun planned = commands.rolledBack(account, scope -> shares.store(scope, draft.apply(scope)));
        if (form.mirror() != null) {
            mirrors.check(mirror(shares.view(caller.onResource(account, draft)), form), Optional.empty());
        }
        return planned;
    }

    /** @param earlier when a run of the same call began that may have done some of the steps */
    StreamShareResource.StreamShare share(
            String account, StreamShareResource.StreamShareCreate form, Optional<Instant> earlier) {
        StreamShareResource.StreamShare share =
                earlier.flatMap(began -> madeSince(account, form, began)).orElseGet(() -> create(account, form));
        if (form.mirror() != null) {
            mirrors.create(mirror(share, form), earlier);
        }
        return share;
    }

    private StreamShareResource.StreamShare create(String account, StreamShareResource.StreamShareCreate form) {
        // Every refusal comes before anything is signed or stored.
        DryRun.requireKey(KeyType.ACCOUNT, "target_public_key", form.targetPublicKey());
        String birth = birthOfShareable(account, form.stream());
        tryShare(account, form, birth);
        String id = ids.next("sshr");
        Instant now = clock.instant();
        StreamShareEntity draft = caller.onResource(account, scope -> shares.draft(scope, account, id, form, now));
        String apiToken = activate(draft, StreamShareSubjects.requests(draft), "service");
        String deliverToken = activate(draft, StreamShareSubjects.deliveries(draft), "stream");
        return commands.commit(account, scope -> {
            // A transaction that is repeated needs a new entity.
            StreamShareEntity row = shares.draft(scope, account, id, form, now);
            row.streamBirth = birth;
            row.apiToken = apiToken;
            row.deliverToken = deliverToken;
            return shares.store(scope, row);
        });
    }

    private Optional<StreamShareResource.StreamShare> madeSince(
            String account, StreamShareResource.StreamShareCreate form, Instant began) {
        return caller.onResource(
                account,
                scope -> shares.twin(shares.draft(scope, account, "", form, began))
                        .filter(row -> !row.createdAt.isBefore(began))
                        .map(shares::view));
    }

    /** Sharing gives the payloads away, so the caller must be allowed to read them. */
    String birthOfShareable(String account, String stream) {
        StreamAccess.Found found = JetStream.ifThere(
                        () -> streams.find(account, streams.liveName(account, stream), Permission.MESSAGES_READ))
                .orElseThrow(() -> Shares.invalid("stream", "exists", "the account has no such stream"));
        if (!"limits".equals(found.info().retention())) {
            throw Shares.invalid(
                    "stream",
                    "retention",
                    "a mirror of a work-queue or interest stream would remove or hold back your messages; share a stream with limits retention");
        }
        return found.info().birth();
    }

    private String activate(StreamShareEntity share, String subject, String type) {
        return accountService.activate(
                caller.reason("stream_share.create"),
                share.accountId,
                new AccountService.ActivationCommand(
                        share.targetPublicKey, subject, type, share.createdAt.getEpochSecond(), share.expiresAt));
    }

    private static SharedMirrors.Mirror mirror(
            StreamShareResource.StreamShare share, StreamShareResource.StreamShareCreate form) {
        return new SharedMirrors.Mirror(share.targetAccountId(), share.stream(), share.external(), form.mirror());
    }
}
