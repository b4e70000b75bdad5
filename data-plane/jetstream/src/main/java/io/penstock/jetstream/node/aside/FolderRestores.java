package io.penstock.jetstream.node.aside;

import io.penstock.jetstream.account.RemoteStreams;
import io.penstock.jetstream.api.catalog.StandaloneCatalog;
import io.penstock.jetstream.api.catalog.StreamAdmission;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.backup.KeptArchive;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.backup.Restores;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Brings a kept folder back as a stream with one replica on this node. Its messages pass through a solo log as those of
 * a backup do, so the stream shares no file and no archived object with the folder.
 */
public final class FolderRestores {
    /** A restored stream that is durable. In a cluster it is served only once the metadata has it. */
    record Restored(CompletableFuture<Void> served) {}

    private final GroupHosts hosts;
    private final GroupHost control;
    private final Disk disk;
    private final StoreOptions options;
    private final Restores restores;

    /** Null in a cluster. */
    private final StandaloneCatalog alone;

    public FolderRestores(
            GroupHosts hosts, Disk disk, StoreOptions options, Restores restores, StandaloneCatalog alone) {
        this.hosts = hosts;
        this.control = hosts.control();
        this.disk = disk;
        this.options = options;
        this.restores = restores;
        this.alone = alone;
    }

    /** Runs work on a thread of its own. The result completes on the loop. */
    static <T> CompletableFuture<T> offLoop(LoopContext loop, Supplier<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        loop.remote(work, (result, failure) -> {
            if (failure == null) {
                done.complete(result);
            } else {
                done.completeExceptionally(failure);
            }
        });
        return done;
    }

    /**
     * Restores a folder, which stays.
     *
     * @param replicated whether the folder is of a placement group
     * @param name empty for the stream's own
     */
    CompletionStage<Restored> restore(Path folder, boolean replicated, String name) {
        return offLoop(control.context(), () -> open(folder, replicated))
                .thenCompose(kept -> catchUp()
                        .thenComposeAsync(current -> begin(kept, name, current || alone != null), control.loop())
                        .whenComplete((done, failure) -> kept.close()));
    }

    /** Completes with whether this node knows all streams of its cluster. */
    private CompletableFuture<Boolean> catchUp() {
        CompletableFuture<Boolean> current = new CompletableFuture<>();
        control.execute(() -> hosts.catalog().catchUp(current::complete));
        return current;
    }

    private KeptArchive open(Path folder, boolean replicated) {
        try {
            return KeptArchive.open(disk, folder, options, replicated);
        } catch (IOException | RuntimeException e) {
            throw JsError.STREAM_RESTORE.raise(folder + " cannot be read: " + e.getMessage());
        }
    }

    private CompletionStage<Restored> begin(KeptArchive kept, String name, boolean current) {
        assert OnLoop.check(control.loop());
        if (!current) {
            throw JsError.STREAM_RESTORE.raise("the cluster has no metadata leader; restore the item once it has one");
        }
        HostedAccount account = control.enabled(kept.account());
        if (account == null) {
            throw JsError.STREAM_RESTORE.raise(
                    "account " + kept.account() + " has no JetStream on this node; enable it, and connect to it once");
        }
        StreamConfig config =
                config(account, kept.config(), name.isEmpty() ? kept.config().name() : name);
        RestoreTarget target =
                alone == null ? new RestoredForAdoption(account, config) : alone.restore(account, config);
        Restored result = new Restored(
                target instanceof RestoredForAdoption member
                        ? member.adopted()
                        : CompletableFuture.completedFuture(null));
        HostedGroup solo = hosts.groups().solo().choose(account.name(), config.name());
        return restores.begin(account.context(), solo.context(), target, kept)
                .thenCompose(restored -> solo.checkpoint())
                .thenApply(durable -> {
                    if (!durable) {
                        throw JsError.STREAM_RESTORE.raise("stream " + config.name()
                                + " is restored, but its checkpoint failed; the item is kept until you discard it");
                    }
                    return result;
                });
    }

    private StreamConfig config(HostedAccount account, StreamConfig kept, String name) {
        if (isTaken(account, name)) {
            throw JsError.STREAM_RESTORE.raise("account " + account.name() + " has a stream named \"" + name
                    + "\"; restore the item under another name");
        }
        if (MqttStreams.isMqtt(name) && !name.equals(kept.name())) {
            throw JsError.STREAM_RESTORE.raise("the name \"" + name + "\" is reserved for MQTT");
        }
        // With one replica, a stream in memory would end with the process, and the folder is deleted.
        StreamConfig.Builder config =
                kept.toBuilder().name(name).numReplicas(1).placement(null).storage(StorageType.FILE);
        if (!isTaken(account, kept.name()) && !hasTakenSubject(account, kept)) {
            return StreamAdmission.forRestore(account, config.build(), ListRules.KEPT);
        }
        config.subjects(List.of())
                .mirror(null)
                .mirrorDirect(false)
                .sources(List.of())
                .subjectTransform(null)
                .republish(null);
        // The checks give a stream without subjects its name as one.
        return StreamAdmission.forRestore(account, config.build(), ListRules.KEPT).toBuilder()
                .subjects(List.of())
                .build();
    }

    static boolean isTaken(HostedAccount account, String name) {
        Assignments assignments = account.host().assignments();
        return (assignments != null && assignments.get(account.name(), name) != null)
                || account.context().shared().directory().get(name) != null
                || (!MqttStreams.isMqtt(name) && account.context().remote().config(name) != null);
    }

    static boolean hasTakenSubject(HostedAccount account, StreamConfig config) {
        RemoteStreams remote = account.context().remote();
        return config.subjects().stream()
                        .anyMatch(
                                subject -> account.host().hosts().catalog().streamFor(account.name(), subject) != null)
                || remote.overlaps(config, config.subjects(), false);
    }
}
