package io.penstock.controlplane.recovery.failover;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.recovery.failover.FailoverResource.Republication;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks a request to publish what failing back has kept aside. {@link RepublishTask} does the rest. */
@ApplicationScoped
class Republications {
    private final AccountAccess accounts;
    private final SideStreams sides;
    private final Operations operations;
    private final RepublishTask task;
    private final Commands commands;
    private final Audit audit;

    Republications(
            AccountAccess accounts,
            SideStreams sides,
            Operations operations,
            RepublishTask task,
            Commands commands,
            Audit audit) {
        this.audit = audit;
        this.accounts = accounts;
        this.sides = sides;
        this.operations = operations;
        this.task = task;
        this.commands = commands;
    }

    /** Throws the refusal that {@link #begin} would get, and changes nothing. */
    Republication check(Found live) {
        String account = live.account();
        accounts.require(account, Permission.MESSAGES_READ);
        String org = accounts.require(account, Permission.STREAMS_WRITE, (scope, _) -> {
            requireIdle(scope, live);
            return scope.orgId();
        });
        obstacle(live.info()).ifPresent(reason -> {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, reason);
        });
        return planFor(sides.of(org, account, live.info()));
    }

    static Republication planFor(List<StreamInfo> found) {
        return new Republication(
                found.stream().map(StreamInfo::name).toList(),
                Long.toString(found.stream().mapToLong(StreamInfo::messages).sum()),
                null);
    }

    Change<Republication> begin(Found live) {
        Republication plan = check(live);
        return commands.inTransaction(live.account(), scope -> {
            return Outcome.of(new Republication(plan.sideStreams(), plan.messages(), start(scope, live, plan)));
        });
    }

    /** In a transaction. Checks no rights. */
    Operations.View start(Scope scope, Found live, Republication plan) {
        requireIdle(scope, live);
        Operations.View operation = task.start(scope, live);
        audit.success(
                scope,
                "stream.republish_started",
                operation.target(),
                Map.of("side_streams", plan.sideStreams(), "messages", plan.messages()));
        return operation;
    }

    /** A failback to any of its names still needs the side streams. */
    private void requireIdle(Scope scope, Found live) {
        for (String name : SideStreams.namesOf(live.info())) {
            operations.requireNone(scope, live.account(), StreamKind.STREAM.path(live.account(), name));
        }
    }

    /** Why nothing can be published to the stream again. */
    static Optional<String> obstacle(StreamInfo stream) {
        String reason = null;
        if (stream.isSuperseded() || stream.isMirror()) {
            reason = "The stream takes no messages. Name the live stream.";
        } else if (stream.subjects().isEmpty()) {
            reason =
                    "The stream has no subjects to publish to. Take what you need from the side stream, and delete it.";
        } else if (stream.noAck()) {
            reason = "The stream has no_ack set, so it would not be known which messages it has stored.";
        }
        return Optional.ofNullable(reason);
    }
}
