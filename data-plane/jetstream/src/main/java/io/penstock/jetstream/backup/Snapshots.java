package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamStateInfo;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StorageException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Begins backups: what a stream holds is frozen in one turn of the loop, messages and consumers alike. */
public final class Snapshots {
    private static final String CREATED = "SNAPSHOT_CREATE";
    private static final String COMPLETE = "SNAPSHOT_COMPLETE";

    private final Sessions sessions;

    public Snapshots(Sessions sessions) {
        this.sessions = sessions;
    }

    /**
     * Begins a backup.
     *
     * @param show how the frozen state with a number of consumers is shown
     * @param answer sends the answer, which comes before the first chunk
     * @throws io.penstock.protocol.jetstream.JsException when there are too many
     */
    public void begin(
            MessageOrigin origin,
            boolean management,
            StreamLeader stream,
            SnapshotRequest request,
            BiFunction<FrozenMessages, Integer, StreamStateInfo> show,
            Consumer<StreamStateInfo> answer) {
        AccountContext account = stream.account();
        if (!sessions.enter(account, management)) {
            throw JsError.STREAM_SNAPSHOT.raise(Sessions.tooMany());
        }
        StreamMachine machine = stream.machine();
        String name = machine.config().name();
        long now = account.loopContext().loop().now();
        FrozenMessages frozen;
        try {
            frozen = machine.store().freeze();
        } catch (StorageException e) {
            sessions.leave(account);
            throw JsError.STREAM_SNAPSHOT.raise(e.getMessage());
        }
        int consumers =
                request.noConsumers() ? 0 : saved(machine, machine.consumers()).size();
        StreamStateInfo state = show.apply(frozen, consumers);
        Stream<ArchiveEntry> head = Stream.concat(
                FeatureEntry.freeze(machine, name, state, Unconfirmed.of(stream, management), now),
                request.noConsumers() ? Stream.empty() : consumers(stream, now));
        StreamStateInfo shown =
                show.apply(frozen, saved(machine, machine.consumers()).size());
        answer.accept(shown);
        ObjectNode begun = JetStreamJson.object();
        begun.set("state", JetStreamJson.tree(shown));
        account.advisories().backup(CREATED, name, begun, origin);
        SnapshotRun run = new SnapshotRun(account, name, request, frozen, head, (task, failure) -> {
            stream.detach(task);
            sessions.leave(account);
            ObjectNode ended = JetStreamJson.object();
            ended.put("start", GoTime.format(now));
            ended.put("end", GoTime.format(account.loopContext().loop().now()));
            if (failure != null) {
                ended.put("error", failure);
            }
            account.advisories().backup(COMPLETE, name, ended, origin);
        });
        stream.attach(run);
    }

    /** Freezes the consumers now. The backup's thread encodes them as it reads the answer. */
    private static Stream<ArchiveEntry> consumers(StreamLeader stream, long now) {
        StreamMachine machine = stream.machine();
        machine.finishWork();
        Collection<ConsumerState> committed =
                saved(machine, machine.consumerTable().snapshot());
        Map<String, ConsumerState> leaderOnly = new HashMap<>();
        for (ConsumerState consumer : committed) {
            if (!machine.tracks(consumer)) {
                leaderOnly.put(consumer.name(), live(stream, consumer.name()));
            }
        }
        return committed.stream().map(c -> ConsumerEntry.write(leaderOnly.getOrDefault(c.name(), c), now));
    }

    /** What the leader knows of a consumer whose progress is not in the log. */
    private static ConsumerState live(StreamLeader stream, String name) {
        ConsumerState live = stream.consumer(name).live().copy();
        GroupLoop loop = stream.group().loop();
        live.pending().shiftDeadlines(loop.now() - loop.steady());
        return live;
    }

    /**
     * A restored failover mirror copies its origin's consumers again. Restored ones would pass for its own. A promoted one's
     * readers would pass for workers. Resuming watchers may be above the limit that a restore checks, and their clients
     * create them again.
     */
    private static Collection<ConsumerState> saved(StreamMachine machine, Collection<ConsumerState> all) {
        StreamRole role = StreamRole.of(machine.config());
        boolean copies = role.isStandby() || role.isPromoted();
        return all.stream()
                .filter(consumer -> !ConsumerRules.isResumingWatcher(consumer.config()))
                .filter(consumer ->
                        !copies || (!consumer.isMirrorReader() && !ConsumerCopy.waits(machine.config(), consumer)))
                .toList();
    }
}
