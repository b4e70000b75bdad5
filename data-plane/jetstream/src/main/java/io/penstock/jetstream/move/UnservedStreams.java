package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.storage.StoreFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link UnservedStream}s that a group's leader has found. Owned by the loop, but for what says otherwise. */
public final class UnservedStreams {
    private static final Logger LOG = LoggerFactory.getLogger(UnservedStreams.class);

    /** The generation of an unknown stream. It is below every cluster's origin, so no later record can name it. */
    static final long DETACHED = 1;

    private final GroupContext group;
    private final Map<Long, UnservedStream.Missing> missing = new ConcurrentSkipListMap<>();
    private final Map<Long, UnservedStream.Unknown> unknown = new ConcurrentSkipListMap<>();

    /** Unknown streams that are offered to the metadata, by id, each with the end of its adoption. */
    private final Map<Long, CompletableFuture<Void>> restoring = new HashMap<>();

    UnservedStreams(GroupContext group) {
        this.group = group;
    }

    /** Any thread. */
    public List<UnservedStream> list() {
        List<UnservedStream> all = new ArrayList<>(missing.values());
        all.addAll(unknown.values());
        return all;
    }

    /** Any thread. */
    public boolean isMissing(long generation) {
        return missing.containsKey(generation);
    }

    boolean isUnknown(StreamMachine stream) {
        return unknown.containsKey(stream.id());
    }

    void clear() {
        missing.clear();
        unknown.clear();
        restoring.clear();
    }

    // --- missing --------------------------------------------------------------------------------------------------

    /**
     * Decides whether an assignment without a stream stands for lost files, and notes it if so.
     *
     * @param caughtUpAt assignments of later generations were made while this process ran
     */
    boolean noteIfMissing(StreamAssignment assignment, long caughtUpAt) {
        String reason = group.replicated() ? null : whyMissing(assignment, caughtUpAt);
        if (reason == null) {
            return false;
        }
        var found =
                new UnservedStream.Missing(assignment.account(), assignment.stream(), assignment.generation(), reason);
        if (missing.put(assignment.generation(), found) == null) {
            LOG.error(
                    "stream {} of account {} has its only replica on this node and stays offline: {}."
                            + " Put its files back, or see penstock-admin store list",
                    assignment.stream(),
                    assignment.account(),
                    reason);
        }
        return true;
    }

    private String whyMissing(StreamAssignment assignment, long caughtUpAt) {
        // A restart empties a memory stream anyway.
        if (assignment.config().storage() == StorageType.MEMORY) {
            return null;
        }
        StoreFactory.StoredStream unopened = group.streams().unopened(assignment.account(), assignment.stream());
        if (unopened != null && assignment.generation() <= caughtUpAt) {
            return unopened.damage();
        }
        return assignment.generation() <= group.assignments().joinedAt()
                ? "it was created on another store than the one that this node has now"
                : null;
    }

    /** The metadata has given this generation to another group. */
    void reassigned(long generation) {
        missing.remove(generation);
    }

    /** The metadata has deleted this generation, so what is left of its files goes too. */
    void deleted(long generation) {
        UnservedStream.Missing stream = missing.remove(generation);
        StoreFactory.StoredStream unopened =
                stream == null ? null : group.streams().unopened(stream.account(), stream.stream());
        if (unopened != null) {
            group.streams().discardUnopened(unopened.incarnation());
        }
    }

    /** Forgets the missing streams that a replaced metadata no longer has. */
    void prune() {
        missing.values().removeIf(stream -> {
            StreamAssignment now = group.assignments().get(stream.account(), stream.stream());
            return now == null || now.generation() != stream.generation();
        });
    }

    // --- unknown --------------------------------------------------------------------------------------------------

    /** Keeps a stream offline and lists it. */
    void keep(StreamMachine stream) {
        var found = new UnservedStream.Unknown(
                stream.account(),
                stream.config().name(),
                stream.id(),
                stream.store().state().messages(),
                stream.store().state().bytes());
        if (unknown.put(stream.id(), found) != null) {
            return;
        }
        LOG.error(
                "stream {} of account {} is in group {}, but the cluster's metadata does not know it there."
                        + " It is kept offline: see penstock-admin store list",
                found.stream(),
                found.account(),
                group.name());
        if (stream.generation() != DETACHED) {
            renumber(stream, DETACHED, 0, Waiter.NOBODY);
        }
    }

    /** Gives a stream another generation and version. */
    void renumber(StreamMachine stream, long generation, long version, Waiter waiter) {
        if (stream.phase() == Phase.FENCED) {
            byte[] newest = new ByteWriter(10).varint(Long.MAX_VALUE).toBytes();
            group.propose(RecordType.UNFENCE, stream.id(), newest, Waiter.NOBODY);
        }
        byte[] body = new ByteWriter(20).varint(generation).varint(version).toBytes();
        group.propose(RecordType.ADOPT, stream.id(), body, waiter);
    }

    /** Lets the next assignment of this stream's name adopt it; completes when it has. */
    public CompletableFuture<Void> expectAssignment(long id) {
        return restoring.computeIfAbsent(id, absent -> new CompletableFuture<>());
    }

    /** Ends {@link #expectAssignment}. */
    public void cancelRestore(long id) {
        restoring.remove(id);
    }

    /** The unknown stream that waits for this assignment, or null. */
    StreamMachine restoredBy(StreamAssignment assignment) {
        return restoring.keySet().stream()
                .map(group.streams()::get)
                .filter(stream -> stream != null
                        && stream.account().equals(assignment.account())
                        && stream.config().equals(assignment.config()))
                .findFirst()
                .orElse(null);
    }

    /** A stream was adopted or deleted. */
    public void settled(StreamMachine stream) {
        unknown.remove(stream.id());
        CompletableFuture<Void> restored = restoring.remove(stream.id());
        if (restored != null) {
            restored.complete(null);
        }
    }
}
