package io.penstock.jetstream.repair;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.CheckResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the replicas of a group equal and whole. The leader has them compare what their streams come to at one entry of
 * the log; who differs from the majority, or has damaged files, fetches a copy of the stream. A leader in that position
 * lets another lead first, see {@link Succession}. Owned by the loop.
 */
public final class Repairs {
    private static final Logger LOG = LoggerFactory.getLogger(Repairs.class);
    private static final long CHECK_PAUSE = 30_000_000_000L;
    private static final long ANSWER_PAUSE = 2_000_000_000L;
    private static final long RETRY_PAUSE = 2_000_000_000L;
    private static final long LONGEST_RETRY_PAUSE = 3_600_000_000_000L;
    private static final int STREAMS_AT_ONCE = 256;

    /** A replica does not have the stream. */
    private static final long MISSING = -1;

    /** Results that are kept, for a leader that asks late. */
    private static final int RESULTS = 8;

    /** Why a stream is to be fetched, and when. */
    private static final class Need {
        final String reason;
        Purpose purpose;

        /** Grows with each copy that is damaged too: that lasts, and a try reads the whole stream. */
        long pause;

        long triedAt;

        Need(Purpose purpose, String reason) {
            this.purpose = purpose;
            this.reason = reason;
        }
    }

    private final GroupContext engine;
    private final PeerRequests peers;
    private final RepairCounts counts;

    /** Hears that a stream, which may be null, began or ceased to be repaired. */
    private final Consumer<StreamMachine> changed;

    private final Succession succession;
    private final Losses losses;

    /** Streams that are to be fetched. */
    private final LinkedHashMap<Long, Need> wanted = new LinkedHashMap<>();

    private final TreeMap<Long, CheckResult> results = new TreeMap<>();
    private Copies copies;
    private GroupLoop.Timer timer;
    private GroupLoop.Timer retry;
    private boolean running;

    /** Whether the stream that is being fetched went on meanwhile: the copy does not fit it any more. */
    private boolean overtaken;

    /** The stream that is being fetched. */
    private long fetching;

    /** Whether a check is on its way into the log: two in one entry could not be told apart. */
    private boolean checking;

    private long next;

    public Repairs(GroupContext engine, PeerRequests peers, RepairCounts counts, Consumer<StreamMachine> changed) {
        this.engine = engine;
        this.peers = peers;
        this.counts = counts;
        this.changed = changed;
        this.succession = new Succession(engine, peers, counts, () -> copies);
        this.losses = new Losses(engine, peers, counts);
    }

    public Losses losses() {
        return losses;
    }

    /** A segment of a stream is damaged here. */
    public void damaged(long id, String file, String detail) {
        if (engine.streams().get(id) == null) {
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

    // --- comparing ------------------------------------------------------------------------------------------------

    /** The role changed. */
    public void roleChanged() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (engine.leading() && engine.replicated()) {
            timer = engine.loop().schedule(CHECK_PAUSE, this::check);
        }
        succession.forget();
        engine.loop().execute(losses::step);
        wanted.values().forEach(need -> need.pause = 0);
        go();
    }

    /** Has the replicas compare some streams now. */
    public void check() {
        timer = null;
        if (!engine.leading()) {
            return;
        }
        timer = engine.loop().schedule(CHECK_PAUSE, this::check);
        if (checking || engine.streams().all().isEmpty()) {
            return;
        }
        checking = true;
        byte[] body = new ByteWriter(24).varint(next).varint(STREAMS_AT_ONCE).toBytes();
        engine.propose(RecordType.CHECK, 0, body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                checking = false;
                if (result instanceof CheckResult mine) {
                    next = mine.next();
                    engine.loop().schedule(ANSWER_PAUSE, () -> compare(mine));
                }
            }

            @Override
            public void unknown(Throwable cause) {
                checking = false;
            }
        });
    }

    public void checked(CheckResult result) {
        results.put(result.index(), result);
        while (results.size() > RESULTS) {
            results.pollFirstEntry();
        }
    }

    /** What this replica came to at an entry; fails when it is not known here. */
    public CompletionStage<byte[]> result(long index) {
        CheckResult result = results.get(index);
        if (result == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("no check at entry " + index));
        }
        ByteWriter out = new ByteWriter(16 * result.digests().size() + 8)
                .varint(result.digests().size());
        result.digests().forEach((id, digest) -> out.varint(id).varint(digest));
        return CompletableFuture.completedFuture(out.toBytes());
    }

    private void compare(CheckResult mine) {
        if (!engine.leading() || !(engine.log() instanceof RaftGroup group)) {
            return;
        }
        Map<String, Map<Long, Long>> answers = new HashMap<>();
        answers.put(engine.options().serverName(), mine.digests());
        List<String> others = group.replicas().stream()
                .filter(r -> !r.node().equals(engine.options().serverName()) && !r.offline())
                .map(Replica::node)
                .toList();
        int[] open = {others.size()};
        for (String node : others) {
            byte[] question = PeerQuestion.Kind.CHECKED.encode(engine.name(), 0, mine.index());
            var _ = peers.ask(node, question)
                    .whenComplete((bytes, failure) -> engine.loop().execute(() -> {
                        if (failure == null) {
                            answers.put(node, decode(bytes));
                        }
                        if (--open[0] == 0) {
                            judge(answers, group.replicas().size());
                        }
                    }));
        }
    }

    private static Map<Long, Long> decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        Map<Long, Long> digests = new HashMap<>();
        for (long left = in.varint(); left > 0; left--) {
            digests.put(in.varint(), in.varint());
        }
        return digests;
    }

    /** Finds who differs from the majority, stream by stream, and has it repaired. */
    private void judge(Map<String, Map<Long, Long>> answers, int replicas) {
        if (!engine.leading()) {
            return;
        }
        TreeSet<Long> ids = new TreeSet<>();
        answers.values().forEach(digests -> ids.addAll(digests.keySet()));
        for (long id : ids) {
            // One that was deleted meanwhile may be missing where the log is applied again after a restart.
            if (engine.streams().get(id) != null) {
                judge(id, answers, replicas);
            }
        }
    }

    private void judge(long id, Map<String, Map<Long, Long>> answers, int replicas) {
        Map<Long, Integer> votes = new HashMap<>();
        answers.values().forEach(digests -> votes.merge(digests.getOrDefault(id, MISSING), 1, Integer::sum));
        votes.remove(CheckResult.UNKNOWN);
        if (votes.size() < 2) {
            return;
        }
        long majority = votes.entrySet().stream()
                .filter(e -> e.getKey() != MISSING && e.getValue() * 2 > replicas)
                .mapToLong(Map.Entry::getKey)
                .findFirst()
                .orElse(MISSING);
        if (majority == MISSING) {
            counts.undecided.increment();
            LOG.error("group {}: replicas differ in stream {} and none has a majority", engine.name(), id);
            return;
        }
        answers.forEach((node, digests) -> {
            long digest = digests.getOrDefault(id, MISSING);
            if (digest != majority && digest != CheckResult.UNKNOWN) {
                counts.diverged.increment();
                order(node, id);
            }
        });
    }

    private void order(String node, long id) {
        LOG.error("group {}: the replica at {} differs in stream {}; it fetches a copy", engine.name(), node, id);
        if (node.equals(engine.options().serverName())) {
            want(id, Purpose.REPLACE, "differs from the other replicas");
        } else {
            var _ = peers.ask(node, PeerQuestion.Kind.REPAIR.encode(engine.name(), id, 0));
        }
    }

    // --- fetching -------------------------------------------------------------------------------------------------

    /** A stream is to be fetched from another replica. */
    public void want(long id, Purpose purpose, String reason) {
        Need need = wanted.get(id);
        if (!engine.replicated() || (need != null && (need.purpose == Purpose.REPLACE || purpose == Purpose.MEND))) {
            return;
        }
        wanted.put(id, new Need(purpose, reason));
        LOG.error("group {}: stream {} needs a copy from another replica: {}", engine.name(), id, reason);
        changed.accept(engine.streams().get(id));
        go();
    }

    /** The streams that wait for a copy. */
    public Set<Long> wanted() {
        return wanted.keySet();
    }

    /** This node is about to lead: a stream that rests only for its copy serves, since there may be no better one. */
    public void beforeLeading() {
        if (running && resume(fetching)) {
            overtaken = true;
        }
    }

    private boolean resume(long id) {
        Need need = wanted.get(id);
        if (need == null || need.purpose != Purpose.MEND) {
            return false;
        }
        if (!engine.streams().resume(id)) {
            need.purpose = engine.streams().repairing(id) ? Purpose.REPLACE : need.purpose;
            return false;
        }
        changed.accept(engine.streams().get(id));
        return true;
    }

    private void later() {
        if (retry == null) {
            retry = engine.loop().schedule(RETRY_PAUSE, () -> {
                retry = null;
                go();
            });
        }
    }

    /** Takes the next step, and looks again later, while a stream is wanted. */
    private void go() {
        StreamSet streams = engine.streams();
        wanted.entrySet().removeIf(e -> e.getValue().purpose == Purpose.MEND && streams.get(e.getKey()) == null);
        if (wanted.isEmpty() || engine.isStopped()) {
            return;
        }
        later();
        if (engine.leading()) {
            stepAside();
        } else if (!running && copies != null && !engine.log().leader().isEmpty()) {
            long now = engine.loop().steady();
            wanted.entrySet().stream()
                    .filter(e -> e.getValue().pause == 0 || now - e.getValue().triedAt >= e.getValue().pause)
                    .findFirst()
                    .ifPresent(e -> fetch(e.getKey(), e.getValue().purpose));
        }
    }

    private void stepAside() {
        if (engine.log() instanceof RaftGroup group) {
            if (wanted.values().stream().allMatch(need -> need.purpose == Purpose.MEND)) {
                succession.look(group, wanted.keySet());
            } else {
                succession.handOn(group, "");
            }
        }
    }

    private void fetch(long id, Purpose purpose) {
        running = true;
        overtaken = false;
        fetching = id;
        engine.streams().beginRepair(id);
        changed.accept(engine.streams().get(id));
        copies.fetch(id, engine.log().appliedIndex(), purpose, (name, failure) -> arrived(id, name, failure));
    }

    private void arrived(long id, String name, Exception failure) {
        running = false;
        Need need = wanted.get(id);
        // Without a backlog the stream was deleted meanwhile, or all were replaced.
        if (engine.isStopped() || need == null || overtaken || !engine.streams().repairing(id)) {
            return;
        }
        if (failure instanceof NoSuchFileException) {
            LOG.info("group {}: stream {} is gone at the leader, no copy is needed", engine.name(), id);
            engine.streams().giveUpRepair(id);
            wanted.remove(id);
            go();
            return;
        }
        if (failure != null || engine.streams().overflown(id)) {
            LOG.warn(
                    "group {}: no copy of stream {} yet: {}",
                    engine.name(),
                    id,
                    failure == null ? "too much came meanwhile" : failure.toString());
            if (resume(id) && failure instanceof DamagedCopyException) {
                need.pause = Math.clamp(need.pause * 2, RETRY_PAUSE, LONGEST_RETRY_PAUSE);
                need.triedAt = engine.loop().steady();
            }
            // Another stream first, if there is one.
            wanted.putLast(id, need);
            return;
        }
        try {
            engine.streams().closeForRepair(id);
            copies.install(name);
            if (!engine.streams().finishRepair(id)) {
                throw new IOException("the copy cannot be opened");
            }
            wanted.remove(id);
            counts.repaired.increment();
            LOG.info("group {}: stream {} is whole again; before: {}", engine.name(), id, need.reason);
        } catch (IOException | RuntimeException e) {
            LOG.error("group {}: the copy of stream {} cannot be put in place", engine.name(), id, e);
            need.purpose = Purpose.REPLACE;
            return;
        }
        go();
    }

    /** The stream was deleted, or all were replaced: what was wanted is not any more. */
    public void forget() {
        wanted.clear();
        results.clear();
    }

    public boolean idle() {
        return wanted.isEmpty();
    }
}
