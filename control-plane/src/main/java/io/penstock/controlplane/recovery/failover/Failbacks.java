package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.recovery.failover.FailoverResource.Failback;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Optional;

/** Checks a request to fail back and creates its side stream. {@link FailbackTask} does the rest. */
@ApplicationScoped
class Failbacks {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss").withZone(ZoneOffset.UTC);

    private final StreamAccess access;
    private final StreamSetup setup;
    private final JetStream jetStream;
    private final Operations operations;
    private final FailbackTask task;
    private final Commands commands;
    private final Caller caller;
    private final Clock clock;

    Failbacks(
            StreamAccess access,
            StreamSetup setup,
            JetStream jetStream,
            Operations operations,
            FailbackTask task,
            Commands commands,
            Caller caller,
            Clock clock) {
        this.access = access;
        this.setup = setup;
        this.jetStream = jetStream;
        this.operations = operations;
        this.task = task;
        this.commands = commands;
        this.caller = caller;
        this.clock = clock;
    }

    /** Throws the refusal that {@link #begin} would get, and changes nothing. */
    Failback check(Found old) {
        return view(prepare(old, true), null);
    }

    Change<Failback> begin(Found old) {
        FailbackPlan plan = prepare(old, false);
        return commands.inTransaction(
                old.account(),
                scope -> Outcome.of(view(plan, task.start(scope, old.account(), plan)))
                        .audited(
                                "stream.failback_started",
                                StreamKind.STREAM.path(old.account(), old.name()),
                                Map.of("live_stream", plan.live(), "side_stream", plan.side())));
    }

    private static Failback view(FailbackPlan plan, Operations.View operation) {
        return plan.side().isEmpty()
                ? new Failback(plan.live(), null, null, operation)
                : new Failback(plan.live(), plan.side(), Long.toString(plan.keptFrom()), operation);
    }

    private FailbackPlan prepare(Found found, boolean dryRun) {
        String account = found.account();
        StreamInfo old = found.info();
        caller.onResource(account, scope -> {
            operations.requireNone(scope, account, StreamKind.STREAM.path(account, old.name()));
            return null;
        });
        if (!old.isSuperseded()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The stream is not superseded. Name the stream that a failover has replaced.");
        }
        StreamInfo live = access.find(
                        account, old.json().at("/superseded_by/stream").asText())
                .info();
        FailbackTask.requireReplaced(old, live);
        String region = old.region().orElseThrow();
        access.requireOpen(account, region);
        var _ = MirrorForm.of(live, region, old.name(), true);

        long uncopied =
                FailbackPlan.firstUncopied(old, live, (stream, query) -> jetStream.message(account, stream, query));
        Optional<Long> first = jetStream
                .message(account, old.name(), FailbackPlan.next(uncopied))
                .map(message -> message.path("seq").asLong());
        long from = first.orElse(uncopied);
        String side = first.isEmpty() ? "" : FailbackPlan.sidePrefix(old.name()) + STAMP.format(clock.instant());
        if (!side.isEmpty()) {
            ObjectNode config =
                    JsonNodeFactory.instance.objectNode().put("name", side).put("num_replicas", old.replicas());
            config.put("description", "Messages of " + old.name() + " that " + live.name() + " may never have had");
            config.putObject("placement").put("cluster", region);
            // Without the region's prefix the name leads to the live stream.
            config.putObject("mirror")
                    .put("name", old.name())
                    .put("opt_start_seq", from)
                    .putObject("external")
                    .put("api", "$JS.region-" + region + ".API");
            setup.create(account, StreamKind.STREAM, config, dryRun, Optional.empty());
        }
        return new FailbackPlan(
                old.name(),
                old.created().asText(),
                old.lastSeq(),
                region,
                found.deletionProtection(),
                live.name(),
                side,
                from,
                old.replicas(),
                MetadataFlag.SINGLE_REPLICA.isSet(old.config()));
    }
}
