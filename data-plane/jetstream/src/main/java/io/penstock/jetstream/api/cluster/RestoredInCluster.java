package io.penstock.jetstream.api.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.catalog.ChangeQueue;
import io.penstock.jetstream.api.catalog.RegionChecks;
import io.penstock.jetstream.api.catalog.StreamAdmission;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.backup.RestoreEnd;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A cluster takes in a stream from a backup. The metadata's leader gathers it in the log only that node has, unknown to
 * the metadata. Once it is whole the metadata takes it in as a stream of that node, and it moves to its group as any other
 * stream does. Owned by the control loop.
 */
final class RestoredInCluster implements RestoreTarget {
    private static final long LOOK_NANOS = 100_000_000L;
    private static final long PATIENCE_NANOS = Duration.ofMinutes(30).toNanos();

    /** The wait for the move grows by a second for so many bytes. */
    private static final long SLOWEST_BYTES_PER_SECOND = 1 << 20;

    private final GroupHost host;
    private final MetaMachine machine;
    private final GroupPlacer placing;
    private final ChangeQueue queue;
    private final StreamLists lists;
    private final HostedAccount account;
    private final StreamConfig config;
    private final ListRules bounds;

    /** Where a new stream would have gone at the last check, when this one did not yet count as the leader's. */
    private GroupPlacer.Found placed;

    RestoredInCluster(
            MetaMachine machine,
            GroupPlacer placing,
            ChangeQueue queue,
            StreamLists lists,
            HostedAccount account,
            StreamConfig asked,
            ListRules bounds) {
        this.host = account.host();
        this.machine = machine;
        this.placing = placing;
        this.queue = queue;
        this.lists = lists;
        this.account = account;
        this.bounds = bounds;
        this.config = StreamAdmission.forRestore(account, asked, bounds);
    }

    @Override
    public StreamConfig config() {
        return config;
    }

    @Override
    public StreamConfig localConfig() {
        return config.toBuilder().numReplicas(1).placement(null).build();
    }

    @Override
    public void check(long bytes) {
        if (!machine.leading()) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        if (machine.state().stream(account.name(), config.name()) != null) {
            throw JsError.STREAM_NAME_EXIST_RESTORE_FAILED.raise();
        }
        MetadataChecks.check(machine, account, config, null, bounds);
        Resources.checkRestore(account.context(), config, bytes);
        placed = RegionChecks.placing(
                account,
                config,
                placing::mostReplicas,
                () -> placing.find(account.name(), config, solo(), localBytes(bytes)));
    }

    private String solo() {
        return SoloNames.group(host.options().serverName());
    }

    private long localBytes(long bytes) {
        return Resources.restoredLocally(account.context(), config, bytes);
    }

    @Override
    public void complete(Restored restored, Outcome outcome) {
        // Changes of an account come one after the other, so nobody takes the name meanwhile.
        Runnable free = () -> queue.done(account);
        queue.add(
                account,
                () -> new RestoreEnd(this, outcome, free, () -> takeIn(restored, outcome))
                        .take(host.context(), restored));
    }

    @Override
    public void replicate(AuditEvent event, Consumer<Boolean> logged) {
        if (!machine.state().supports(ClusterFeature.SAFE_DEFAULTS)) {
            logged.accept(false);
            return;
        }
        machine.propose(List.of(new MetaRecord.Audited(event)), new MetaMachine.Outcome() {
            @Override
            public void applied(boolean accepted) {
                logged.accept(true);
            }

            @Override
            public void failed(Throwable cause) {
                logged.accept(false);
            }
        });
    }

    private static JsException notTaken() {
        return JsError.STREAM_RESTORE.raise("the cluster's metadata changed meanwhile");
    }

    private void takeIn(Restored restored, Outcome outcome) {
        // The creation time is final, so any loop may read it.
        var stream = new PeerRequest.Adopt(
                account.name(), localConfig(), restored.stream().created());
        MetaRecord record = Adoption.record(solo(), stream);
        machine.propose(List.of(record), new MetaMachine.Outcome() {
            @Override
            public void applied(boolean accepted) {
                if (accepted) {
                    send(solo(), restored.bytes(), outcome);
                } else {
                    queue.done(account);
                    outcome.refused(notTaken().error());
                }
            }

            @Override
            public void failed(Throwable cause) {
                queue.done(account);
                outcome.unknown(cause);
            }
        });
    }

    /** The stream is one of this node: it goes where its configuration says. */
    private void send(String solo, long bytes, Outcome outcome) {
        StreamAssignment now = machine.state().stream(account.name(), config.name());
        long until = host.loop().steady() + PATIENCE_NANOS + TimeUnit.SECONDS.toNanos(bytes / SLOWEST_BYTES_PER_SECOND);
        List<MetaRecord> records;
        String group;
        try {
            GroupPlacer.Found found =
                    config.numReplicas() == 1 ? placed : placing.find(account.name(), config, solo, localBytes(bytes));
            placing.admit(now, config, localBytes(bytes), found);
            group = found.group();
            records = group.equals(solo)
                    ? List.of(new MetaRecord.StreamSet(
                            account.name(), config.name(), now.generation(), JetStreamJson.write(config), solo, null))
                    : found.records(now, config, null);
        } catch (JsException e) {
            queue.done(account);
            outcome.unknown(e);
            return;
        }
        machine.propose(records, new MetaMachine.Outcome() {
            @Override
            public void applied(boolean accepted) {
                queue.done(account);
                look(now.generation(), group, until, outcome);
            }

            @Override
            public void failed(Throwable cause) {
                queue.done(account);
                outcome.unknown(cause);
            }
        });
    }

    /** Waits until the stream is at work where it belongs. */
    private void look(long generation, String group, long until, Outcome outcome) {
        StreamAssignment now = machine.state().stream(account.name(), config.name());
        if (account.context().shared().directory().get(config.name()) != null) {
            outcome.counted();
        }
        if (now == null || now.generation() != generation) {
            outcome.refused(JsError.STREAM_NOT_FOUND.of());
        } else if (host.loop().steady() - until > 0 || account.client() == null) {
            outcome.unknown(new IllegalStateException("the stream is not yet where it should be"));
        } else if (now.target().isEmpty() && now.group().equals(solo()) && !group.equals(solo())) {
            outcome.unknown(new IllegalStateException("the stream's move was cancelled, so it has one replica"));
        } else if (now.target().isEmpty() && now.group().equals(group)) {
            lists.gather(account.name(), List.of(config.name()), found -> {
                if (found.get(config.name()) instanceof ObjectNode info) {
                    outcome.done(info);
                } else {
                    again(generation, group, until, outcome);
                }
            });
        } else {
            again(generation, group, until, outcome);
        }
    }

    private void again(long generation, String group, long until, Outcome outcome) {
        host.loop().schedule(LOOK_NANOS, () -> look(generation, group, until, outcome));
    }
}
