package io.penstock.controlplane.delivery.connector;

import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.SealRequest;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.delivery.connector.ConnectorBodies.Connector;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.controlplane.streams.stream.LiveStreams;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.egress.WebhookSignature;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jboss.logging.Logger;

/**
 * A caller's changes to connectors. The broker and account-service are called before the row is written, and
 * {@link ConnectorCleanup} is scheduled first, so it undoes a change whose row never arrives.
 */
@ApplicationScoped
class Connectors {
    private static final Logger LOG = Logger.getLogger(Connectors.class);

    /** Longer than any request. */
    private static final Duration UNDO_AFTER = Duration.ofMinutes(5);

    /** The time that a worker gets to stop in an orderly way before its NATS user is revoked. */
    private static final Duration REVOKE_AFTER = Duration.ofSeconds(20);

    private final ConnectorMoves moves;
    private final Caller caller;
    private final AccountAccess access;
    private final ConnectorRows rows;
    private final ConnectorStreams streams;
    private final ConnectorCleanup cleanup;
    private final AccountService accountService;
    private final Commands commands;
    private final Secrets secrets;
    private final Ids ids;

    Connectors(
            Caller caller,
            AccountAccess access,
            ConnectorRows rows,
            ConnectorStreams streams,
            ConnectorCleanup cleanup,
            AccountService accountService,
            Commands commands,
            Secrets secrets,
            Ids ids,
            ConnectorMoves moves) {
        this.moves = moves;
        this.caller = caller;
        this.access = access;
        this.rows = rows;
        this.streams = streams;
        this.cleanup = cleanup;
        this.accountService = accountService;
        this.commands = commands;
        this.secrets = secrets;
        this.ids = ids;
    }

    /** The connector, if the caller may change it. */
    ConnectorRow forChange(String account, String id) {
        return write(account, scope -> {
            ConnectorRow row = rows.get(scope, account, id);
            requirePayloadRights(scope, row.definition());
            return row;
        });
    }

    /** A new connector, and the signing secret that was generated for it, or null. */
    record Created(ConnectorRow row, String secret) {
        Answer<Connector> answer() {
            return Answer.of(201, row.view(secret)).replayedAs(row.view()).at(row.path());
        }
    }

    Change<Created> create(String account, Draft draft) {
        return commands.staged(() -> prepareCreate(account, draft)).plan(() -> tryCreate(account, draft));
    }

    Change<Connector> update(ConnectorRow row, Draft draft) {
        return commands.staged(() -> prepareUpdate(row, draft)).plan(() -> tryUpdate(row, draft));
    }

    private DryRun tryCreate(String account, Draft draft) {
        String id = ids.next("conn");
        String region = admit(account, id, draft.settings());
        return commands.rolledBack(
                account,
                scope -> Outcome.of(rows.insert(scope, account, id, region, draft.unsealed())
                        .view()));
    }

    private Change<Created> prepareCreate(String account, Draft draft) {
        String id = ids.next("conn");
        Definition definition = draft.settings().definition();
        String region = admit(account, id, draft.settings());
        Map<String, String> entered = new TreeMap<>(draft.entered());
        String generated = definition.webhook() == null || entered.containsKey(SealRequest.SIGNING_SECRET)
                ? null
                : WebhookSignature.secret(secrets.random(WebhookSignature.KEY_BYTES));
        if (generated != null) {
            entered.put(SealRequest.SIGNING_SECRET, generated);
        }
        Settings settings = sealed(account, id, new Draft(draft.settings(), entered));
        prepareUndo(account, id, definition);
        streams.createConsumer(account, id, definition, /* dryRun= */ false);
        LiveStreams live = streams.live(account, definition);
        return commit(account, scope -> {
            rows.insert(scope, account, id, region, settings);
            moves.follow(new LiveStreams.Seen(scope, account, live));
            return new Created(rows.get(scope, account, id), generated);
        });
    }

    private DryRun tryUpdate(ConnectorRow row, Draft draft) {
        String region = admitChange(row, draft.settings());
        if (!draft.settings().definition().equals(row.definition())) {
            streams.updateConsumer(row.account(), row.id(), draft.settings().definition(), /* dryRun= */ true);
        }

        return commands.rolledBack(
                row.account(),
                scope -> Outcome.changed(
                        row.view(),
                        rows.update(scope, row, region, draft.unsealed()).view()));
    }

    private Change<Connector> prepareUpdate(ConnectorRow row, Draft draft) {
        String region = admitChange(row, draft.settings());
        Settings settings = sealed(row.account(), row.id(), draft);
        if (!settings.definition().equals(row.definition())) {
            prepareUndo(row.account(), row.id(), row.definition());
            streams.updateConsumer(row.account(), row.id(), settings.definition(), /* dryRun= */ false);
        }
        return commit(row.account(), scope -> {
            ConnectorRow after = rows.update(scope, row, region, settings);
            cleanup.schedule(scope, row.account(), row.id(), row.definition().stream(), REVOKE_AFTER);
            return after.view();
        });
    }

    /** The previous runner is revoked first, so that it cannot take messages from the new consumer. */
    Change<Connector> reset(ConnectorRow row) {
        return commands.staged(() -> prepareReset(row));
    }

    private Change<Connector> prepareReset(ConnectorRow row) {
        String account = row.account();
        String region =
                streams.check(account, row.definition(), row.definition().filterSubjects());
        ConnectorRow held = write(account, scope -> rows.beginReset(scope, row));
        try {
            cleanup.release(account, row.id(), held.epoch());
            streams.replaceConsumer(account, row.id(), held.definition());
        } catch (RuntimeException failed) {
            write(account, _ -> rows.abandonReset(row));
            throw failed;
        }
        return commit(account, scope -> rows.endReset(scope, held, region).view());
    }

    Change<Connector> skip(ConnectorRow row, String position) {
        return commit(row.account(), scope -> rows.skip(scope, row, position).view());
    }

    Change<Connector> delete(ConnectorRow row) {
        return commands.inTransaction(row.account(), scope -> {
                    rows.delete(scope, row);
                    cleanup.schedule(scope, row.account(), row.id(), row.definition().stream(), REVOKE_AFTER);
                    return Outcome.deleted(row.view());
                })
                .then(_ -> afterDeletion(row));
    }

    /** Frees the consumer at once, so that a replacement fits the stream's limits. */
    private void afterDeletion(ConnectorRow row) {
        try {
            streams.deleteConsumer(row.account(), row.id(), row.definition().stream());
        } catch (RuntimeException failed) {
            LOG.infof("the consumer of connector %s is deleted later: %s", row.id(), failed.toString());
        }
    }

    private String admit(String account, String id, Settings settings) {
        write(account, scope -> {
            requirePayloadRights(scope, settings.definition());
            rows.requireRoom(scope, account, settings.name());
            return null;
        });
        String region = streams.check(account, settings.definition(), List.of());
        streams.createConsumer(account, id, settings.definition(), /* dryRun= */ true);
        return region;
    }

    /** Pausing, renaming and new secrets work without the broker. */
    private String admitChange(ConnectorRow row, Settings settings) {
        write(row.account(), scope -> {
            requirePayloadRights(scope, settings.definition());
            rows.requireUnchanged(scope, row, settings.name());
            return null;
        });
        boolean resumes = row.settings().paused() && !settings.paused();
        return resumes || !settings.definition().equals(row.definition())
                ? streams.check(
                        row.account(), settings.definition(), row.definition().filterSubjects())
                : row.region();
    }

    private void prepareUndo(String account, String id, Definition definition) {
        if (!definition.type().inbound()) {
            write(account, scope -> {
                cleanup.schedule(scope, account, id, definition.stream(), UNDO_AFTER);
                return null;
            });
        }
    }

    private Settings sealed(String account, String id, Draft draft) {
        if (draft.entered().isEmpty()) {
            return draft.settings();
        }
        AccountService.Reason why = caller.reason("connector.seal");
        return draft.settings()
                .with(accountService.sealConnectorSecrets(
                        why,
                        account,
                        id,
                        new SealRequest(draft.settings().definition().destination(), draft.entered())));
    }

    private static void requirePayloadRights(Scope scope, Definition definition) {
        scope.require(definition.type().inbound() ? Permission.MESSAGES_WRITE : Permission.MESSAGES_READ);
        if (definition.deadLetterSubject() != null) {
            scope.require(Permission.MESSAGES_WRITE);
        }
    }

    /** The last transaction of a change. */
    private <T> Change<T> commit(String account, Function<Scope, T> work) {
        return commands.inTransaction(account, scope -> {
            access.check(scope, account);
            return Outcome.of(work.apply(scope));
        });
    }

    private <T> T write(String account, Function<Scope, T> work) {
        return access.require(account, (scope, _) -> work.apply(scope));
    }
}
