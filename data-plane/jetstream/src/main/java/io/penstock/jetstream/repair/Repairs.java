package io.penstock.jetstream.repair;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces this replica's damaged or diverged streams by copies from the leader, one at a time. A leader that needs a
 * copy lets another replica lead first, see {@link Succession}. Owned by the loop.
 */
public final class Repairs {

    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
    private static final String DIFFERS = "differs from the other replicas";
    private static final long RETRY_PAUSE = 2_000_000_000L;
    private static final long LONGEST_RETRY_PAUSE = 3_600_000_000_000L;

    /** A larger stream keeps applying the log while most of its copy is staged, and stops only for the rest. */
    private static final long MAX_STOPPED_STREAM_BYTES = 32L << 20;

    private enum State implements Lifecycle.State<State> {
        IDLE,
        /** A first copy is fetched while the stream applies the log. */
        STAGING,
        FETCHING,
        /** The stream that is being fetched went on meanwhile: the copy does not fit it any more. */
        OVERTAKEN;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case IDLE -> Set.of(STAGING, FETCHING);
                case STAGING -> Set.of(IDLE);
                case FETCHING -> Set.of(OVERTAKEN, IDLE);
                case OVERTAKEN -> Set.of(IDLE);
            };
        }
    }

    /** Why a stream is to be fetched, and when. */
    private static final class Need {
        final String reason;
        Purpose purpose;

        /** Grows with each copy that is damaged too: that lasts, and a try reads the whole stream. */
        long pause;

        long triedAt;

        /** Why the last try failed. A cause that lasts, such as a full disk, is logged once. */
        String failure = "";

        Need(Purpose purpose, String reason) {
            this.purpose = purpose;
            this.reason = reason;
        }
    }

    private final GroupContext group;
    private final RepairCounts counts;

    /** Hears that a stream, which may be null, began or ceased to be repaired. */
    private final Consumer<StreamMachine> changed;

    private final Succession succession;
    private final Losses losses;

    /** Streams that are to be fetched. */
    private final LinkedHashMap<Long, Need> wanted = new LinkedHashMap<>();

    /** Diverged streams that wait for their last checkpoint. A stream that is stopped gets none. */
    private final Set<Long> saving = new HashSet<>();

    private final Lifecycle<State> life = new Lifecycle<>(State.IDLE);
    private Copies copies;
    private GroupLoop.Timer retry;

    /** The stream that is being fetched. */
    private long fetching;

    private volatile boolean replacing;

    public Repairs(GroupContext group, PeerRequests peers, RepairCounts counts, Consumer<StreamMachine> changed) {
        this.group = group;
        this.counts = counts;
        this.changed = changed;
        this.succession = new Succession(group, peers, counts, () -> copies);
        this.losses = new Losses(group, peers, counts);
    }

    public Losses losses() {
        return losses;
    }

    /** A segment of a stream is damaged here. */
    public void damaged(long id, String file, String detail) {
        assert OnLoop.check(group.loop());
        if (group.streams().get(id) == null) {
            return;
        }
        counts.damaged.increment();
        want(id, Purpose.MEND, detail + " in " + file);
        losses.suspect(id, file);
    }

    /** Messages were removed as lost, so copies that were refused for their damage are worth another try. */
    public void lost(StreamMachine stream, long[] sequences) {
        losses.recorded(stream, sequences);
        wanted.values().forEach(need -> need.pause = 0);
    }

    public void use(Copies way) {
        copies = way;
    }

    public Copies copies() {
        return copies;
    }

    /** The role changed. */
    public void roleChanged() {
        succession.forget();
        group.loop().execute(losses::step);
        wanted.values().forEach(need -> need.pause = 0);
        go();
    }

    /** A stream differs from the majority of its replicas. */
    public void diverged(long id) {
        if (copies != null && saving.add(id)) {
            copies.markDiverged(id, () -> {
                saving.remove(id);
                go();
            });
        }
        want(id, Purpose.REPLACE, DIFFERS);
    }

    /** Takes up the repairs of streams that differed before this start. Called once the streams are open. */
    public void recover() {
        for (long id : copies == null ? List.<Long>of() : copies.diverged()) {
            want(id, Purpose.REPLACE, DIFFERS);
        }
    }

    /** A stream is to be fetched from another replica. */
    public void want(long id, Purpose purpose, String reason) {
        assert OnLoop.check(group.loop());
        Need need = wanted.get(id);
        if (!group.replicated() || (need != null && (need.purpose == Purpose.REPLACE || purpose == Purpose.MEND))) {
            return;
        }
        wanted.put(id, new Need(purpose, reason));
        if (life.is(State.FETCHING) && fetching == id) {
            // That copy is built on this replica's segments.
            life.transitionTo(State.OVERTAKEN);
        }
        LOG.error("group {}: repairing stream {} from another replica: {}", group.name(), id, reason);
        if (purpose == Purpose.REPLACE) {
            group.streams().markDiverged(id);
        }
        changed.accept(group.streams().get(id));
        go();
    }

    /** The streams that wait for a copy. */
    public Set<Long> wanted() {
        return wanted.keySet();
    }

    /** This node is about to lead: a stream that rests only for its copy serves, since there may be no better one. */
    public void beforeLeading() {
        if (copies != null) {
            copies.reportGivenUp();
        }
        wanted.keySet().forEach(this::stopIfDiverged);
        if (!life.is(State.IDLE) && resume(fetching) && life.is(State.FETCHING)) {
            life.transitionTo(State.OVERTAKEN);
        }
    }

    private void stopIfDiverged(long id) {
        if (group.streams().diverged(id) && !group.streams().repairing(id)) {
            group.streams().beginRepair(id);
        }
    }

    private boolean resume(long id) {
        Need need = wanted.get(id);
        if (need == null || need.purpose != Purpose.MEND) {
            return false;
        }
        if (!group.streams().resume(id)) {
            need.purpose = group.streams().repairing(id) ? Purpose.REPLACE : need.purpose;
            return false;
        }
        changed.accept(group.streams().get(id));
        return true;
    }

    private void later() {
        if (retry == null) {
            retry = group.loop().schedule(RETRY_PAUSE, () -> {
                retry = null;
                go();
            });
        }
    }

    /** Takes the next step, and looks again later, while a stream is wanted. */
    private void go() {
        StreamSet streams = group.streams();
        wanted.entrySet().removeIf(e -> e.getValue().purpose == Purpose.MEND && streams.get(e.getKey()) == null);
        replacing = wanted.values().stream().anyMatch(need -> need.purpose == Purpose.REPLACE);
        if (wanted.isEmpty() || group.isStopped()) {
            discardUnfinished();
            return;
        }
        later();
        if (group.leading()) {
            stepAside();
        } else if (life.is(State.IDLE)
                && copies != null
                && !group.log().leader().isEmpty()) {
            long now = group.loop().steady();
            wanted.entrySet().stream()
                    .filter(e -> !saving.contains(e.getKey()))
                    .filter(e -> e.getValue().pause == 0 || now - e.getValue().triedAt >= e.getValue().pause)
                    .findFirst()
                    .ifPresent(e -> begin(e.getKey(), e.getValue()));
        }
    }

    private void stepAside() {
        if (group.log() instanceof RaftGroup raft) {
            if (wanted.values().stream().allMatch(need -> need.purpose == Purpose.MEND)) {
                succession.look(raft, wanted.keySet());
            } else {
                // The transfer may fail, and this leader must not go on acknowledging from a state that differs.
                wanted.keySet().stream().filter(id -> !saving.contains(id)).forEach(this::stopIfDiverged);
                succession.leave(raft);
            }
        }
    }

    private void begin(long id, Need need) {
        StreamMachine stream = group.streams().get(id);
        if (stream == null || stream.failure() != null || stream.store().state().bytes() <= MAX_STOPPED_STREAM_BYTES) {
            fetch(id, need.purpose);
            return;
        }
        life.transitionTo(State.STAGING);
        copies.fetch(id, group.log().appliedIndex(), need.purpose, (name, failure) -> {
            life.transitionTo(State.IDLE);
            if (group.isStopped() || group.leading() || wanted.get(id) != need) {
                return;
            }
            if (failure == null) {
                fetch(id, need.purpose);
            } else {
                postpone(id, need, failure.toString(), failure instanceof DamagedCopyException);
            }
        });
    }

    /** Lets other streams go first. The next try waits longer if the source is damaged too. */
    private void postpone(long id, Need need, String reason, boolean backOff) {
        if (!reason.equals(need.failure)) {
            LOG.warn("group {}: the repair of stream {} failed, will retry: {}", group.name(), id, reason);
        }
        need.failure = reason;
        if (backOff) {
            need.pause = Math.clamp(need.pause * 2, RETRY_PAUSE, LONGEST_RETRY_PAUSE);
            need.triedAt = group.loop().steady();
        }
        wanted.putLast(id, need);
    }

    /** Asks for the messages that interrupted copies have cost, and frees their disk space once none can be needed. */
    public void discardUnfinished() {
        if (copies == null || !group.current()) {
            return;
        }
        copies.reportGivenUp();
        if (!wanted.isEmpty() || !life.is(State.IDLE)) {
            return;
        }
        try {
            copies.discardUnfinished();
        } catch (IOException e) {
            LOG.warn("group {}: an unfinished copy cannot be deleted: {}", group.name(), e.toString());
        }
    }

    private void fetch(long id, Purpose purpose) {
        life.transitionTo(State.FETCHING);
        fetching = id;
        group.streams().beginRepair(id);
        changed.accept(group.streams().get(id));
        copies.fetch(id, group.log().appliedIndex(), purpose, (name, failure) -> arrived(id, name, failure));
    }

    private void arrived(long id, String name, Exception failure) {
        boolean overtaken = life.is(State.OVERTAKEN);
        life.transitionTo(State.IDLE);
        Need need = wanted.get(id);
        // Without a backlog the stream was deleted meanwhile, or all were replaced.
        if (group.isStopped() || need == null || overtaken || !group.streams().repairing(id)) {
            return;
        }
        if (failure instanceof NoSuchFileException) {
            LOG.info("group {}: the leader has deleted stream {}, so it needs no repair", group.name(), id);
            group.streams().giveUpRepair(id);
            wanted.remove(id);
            go();
            return;
        }
        if (failure != null || group.streams().overflown(id)) {
            String reason = failure == null ? "too much came meanwhile" : failure.toString();
            postpone(id, need, reason, resume(id) && failure instanceof DamagedCopyException);
            return;
        }
        try {
            group.streams().closeForRepair(id);
            copies.install(name);
            if (!group.streams().finishRepair(id)) {
                throw new IOException("the copy cannot be opened");
            }
            wanted.remove(id);
            counts.repaired.increment();
            LOG.info("group {}: stream {} is repaired; the cause was: {}", group.name(), id, need.reason);
        } catch (IOException | RuntimeException e) {
            LOG.error("group {}: the repaired files of stream {} cannot be installed", group.name(), id, e);
            need.purpose = Purpose.REPLACE;
            return;
        }
        go();
    }

    /** A snapshot replaces the streams that could not be opened. The others keep their segments, and need their repair. */
    public void beforeSnapshot() {
        wanted.keySet().removeIf(id -> group.streams().get(id) == null);
    }

    /** Whether a stream is unusable here until a copy replaces it. Any thread. */
    public boolean replacing() {
        return replacing;
    }

    public boolean idle() {
        return wanted.isEmpty();
    }
}
