package io.penstock.jetstream.archive;

import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.jetstream.state.archive.MappedObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * Deletes the objects in a stream's folder that are not in its map and can no longer enter it. A sweep notes the map,
 * waits until nobody needs an older one, and then lists the folder. Owned by the loop.
 */
final class Sweeps {
    /** Time for lagging replicas and running reads to leave the released objects. */
    private static final long GRACE_NANOS = 30 * ArchiveContext.SECOND;

    /** A large archive waits longer, which keeps the cost of listing it low. */
    private static final long GRACE_NANOS_PER_OBJECT = ArchiveContext.SECOND / 50;

    private static final long MAX_GRACE_NANOS = 900 * ArchiveContext.SECOND;
    private static final long ROUTINE_NANOS = 86_400 * ArchiveContext.SECOND;

    /** A tombstone's last sweep begins at this age or later, when the deleted stream's uploads have ended. */
    private static final long TOMBSTONE_NANOS = 60 * ArchiveContext.SECOND;

    private static final int DELETED_PER_JOB = 64;

    private record Plan(Collection<MappedObject> kept, ObjectNumber below, long logIndex, long due) {}

    private final Epoch epoch;
    private final ArchiveContext context;
    private final StreamMachine stream;
    private final ArchiveMap map;
    private final Backoff backoff;

    private Plan plan;

    /** Whether a backup may have been open ever since the plan was made. */
    private boolean held;

    /** What is left to delete; null before the listing. A running job owns it. */
    private ArrayDeque<String> garbage;

    private boolean busy;
    private boolean lastOfTombstone;
    private long lastSweep;

    Sweeps(Epoch epoch) {
        this.epoch = epoch;
        this.context = epoch.context;
        this.stream = epoch.stream;
        this.map = stream.archive();
        this.backoff = new Backoff(context, stream, "sweep");
        this.lastSweep = context.steady();
    }

    void step() {
        if (plan == null && isWanted() && epoch.prepare()) {
            plan();
        }
        held = held && stream.store().isFrozen();
        if (plan == null
                || busy
                || held
                || backoff.waiting()
                || context.steady() - plan.due() < 0
                || stream.checkpointIndex() < plan.logIndex()) {
            return;
        }
        if (garbage == null) {
            String folder = map.folder();
            run(() -> list(folder));
        } else if (!garbage.isEmpty()) {
            run(this::deleteSome);
        } else if (lastOfTombstone) {
            busy = true;
            epoch.propose(RecordType.STREAM_DELETE, new byte[0], () -> {});
        } else {
            plan = null;
            garbage = null;
            lastSweep = context.steady();
        }
    }

    private boolean isWanted() {
        return map.exists()
                && (epoch.hasGarbage() || tombstoneExpired() || context.steady() - lastSweep >= ROUTINE_NANOS);
    }

    private boolean tombstoneExpired() {
        return map.isTombstone() && context.group().loop().now() - stream.created() >= TOMBSTONE_NANOS;
    }

    private void plan() {
        long grace = Math.min(MAX_GRACE_NANOS, GRACE_NANOS + map.objects().size() * GRACE_NANOS_PER_OBJECT);
        plan = map.isTombstone()
                ? new Plan(List.of(), new ObjectNumber(Long.MAX_VALUE, 0), map.changeIndex(), context.steady())
                : new Plan(map.objects().values(), epoch.firstOpen(), map.changeIndex(), context.steady() + grace);
        lastOfTombstone = tombstoneExpired();
        held = true;
        epoch.sweepPlanned();
    }

    private void run(Callable<ArrayDeque<String>> work) {
        busy = true;
        int before = garbage == null ? 0 : garbage.size();
        epoch.run(() -> work, (left, failure) -> {
            busy = false;
            if (failure == null || (garbage != null && garbage.size() < before)) {
                backoff.succeeded();
            }
            if (failure == null) {
                garbage = left;
            } else if (!epoch.ended()) {
                backoff.failed(failure);
            }
        });
    }

    private ArrayDeque<String> list(String folder) throws IOException {
        Set<String> kept = new HashSet<>();
        plan.kept().forEach(object -> kept.add(object.object().name()));
        return context.archive().objects().list(folder).stream()
                .filter(name -> !kept.contains(name) && plan.below().isAfter(name))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private ArrayDeque<String> deleteSome() throws IOException {
        for (int i = 0; i < DELETED_PER_JOB && !garbage.isEmpty(); i++) {
            // An object that cannot be deleted stays at the end, where it does not block the others.
            garbage.addLast(garbage.removeFirst());
            context.archive().objects().delete(garbage.getLast());
            garbage.removeLast();
            context.jobs().deletedObjects.increment();
        }
        return garbage;
    }

    boolean failing() {
        return backoff.failing();
    }
}
