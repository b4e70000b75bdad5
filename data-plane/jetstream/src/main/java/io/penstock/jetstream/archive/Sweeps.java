package io.penstock.jetstream.archive;

import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.jetstream.state.archive.ArchiveRecord;
import io.penstock.jetstream.state.archive.MappedObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Finds the objects that a stream's folder lacks, and deletes those that are not in its map, can no longer enter it and
 * have had their grace period. A sweep notes the map, waits until nobody needs an older one, and then lists the folder.
 * Owned by the loop.
 */
final class Sweeps {
    /** Time for lagging replicas and running reads to leave the released objects. */
    private static final long DELAY_NANOS = 30 * ArchiveContext.SECOND;

    /** A large archive waits longer, which keeps the cost of listing it low. */
    private static final long DELAY_NANOS_PER_OBJECT = ArchiveContext.SECOND / 50;

    private static final long MAX_DELAY_NANOS = 900 * ArchiveContext.SECOND;
    private static final long ROUTINE_NANOS = 3600 * ArchiveContext.SECOND;

    /** After this many new objects, a sweep enforces the bound on released ones. */
    private static final int MAX_NEW_OBJECTS = FolderListing.MAX_RELEASED / 10;

    /** A tombstone's last sweep begins at this age or later, when the deleted stream's uploads have ended. */
    private static final long TOMBSTONE_NANOS = 60 * ArchiveContext.SECOND;

    private static final int DELETED_PER_JOB = 64;

    /** @param rewritten whether no object in the map or on its way there holds an erased message */
    private record Plan(
            Collection<MappedObject> kept,
            ObjectNumber below,
            long logIndex,
            long due,
            long erasures,
            boolean rewritten,
            boolean lastOfTombstone) {}

    private final Epoch epoch;
    private final ArchiveContext context;
    private final StreamMachine stream;
    private final ArchiveMap map;
    private final MissingObjects missing;
    private final Backoff backoff;

    private Plan plan;

    /** Whether a backup may have been open ever since the plan was made. */
    private boolean held;

    /** Null before the listing. A running job owns its garbage. */
    private FolderListing.Result listed;

    private boolean busy;
    private boolean purgeProposed;

    /** What the last sweep of this epoch saw. The plan is null before it. */
    private Plan swept;

    private int spared;
    private long lastSweep;

    Sweeps(Epoch epoch, MissingObjects missing) {
        this.epoch = epoch;
        this.context = epoch.context;
        this.stream = epoch.stream;
        this.map = stream.archive();
        this.missing = missing;
        this.backoff = new Backoff(context, stream, "sweep");
        this.lastSweep = context.steady();
    }

    void step() {
        if (map.isTombstone() && !purgeProposed && grace() > 0 && context.jobs().wasPurged(stream)) {
            purgeProposed = true;
            epoch.propose(ArchiveRecord.purge(), () -> {});
        }
        if (plan == null && isWanted() && epoch.prepare()) {
            plan();
        }
        held = held && stream.store().isFrozen();
        if (plan == null
                || busy
                || held
                || !context.maySweep().test(stream)
                || backoff.waiting()
                || context.steady() - plan.due() < 0
                || stream.checkpointIndex() < plan.logIndex()) {
            return;
        }
        if (listed == null) {
            run(listing(), result -> {
                listed = result;
                missing.found(result.missing());
            });
        } else if (!listed.garbage().isEmpty()) {
            run(this::deleteSome, _ -> {});
        } else if (plan.lastOfTombstone() && listed.spared() == 0) {
            busy = true;
            epoch.propose(RecordType.STREAM_DELETE, new byte[0], () -> {});
        } else if (listed.erasing() && plan.rewritten() && !map.isTombstone()) {
            run(marking(), _ -> finish());
        } else {
            finish();
        }
    }

    private void finish() {
        swept = plan;
        spared = listed.spared();
        plan = null;
        listed = null;
        lastSweep = context.steady();
    }

    private long grace() {
        return context.grace().applyAsLong(stream);
    }

    private long age() {
        return context.group().loop().now() - stream.created();
    }

    private boolean isWanted() {
        if (!map.exists()) {
            return false;
        }
        long grace = grace();
        long pause = context.steady() - lastSweep;
        boolean erasing = swept == null ? map.erasures() > 0 : map.erasures() > swept.erasures() || !swept.rewritten();
        if (erasing && grace > 0) {
            return true;
        }
        if (map.isTombstone()) {
            return swept == null || age() >= Math.max(TOMBSTONE_NANOS, spared == 0 ? 0 : grace);
        }
        if (swept == null) {
            return epoch.hasGarbage() || pause >= ROUTINE_NANOS;
        }
        return !missing.isEmpty()
                || pause >= ROUTINE_NANOS
                || epoch.firstOpen().serial() - swept.below().serial() >= MAX_NEW_OBJECTS
                || ((epoch.hasGarbage() || spared > 0) && pause >= grace / FolderListing.LISTS_PER_GRACE);
    }

    private void plan() {
        boolean tombstone = map.isTombstone();
        long delay = DELAY_NANOS + (map.objects().size() + (long) spared) * DELAY_NANOS_PER_OBJECT;
        plan = new Plan(
                map.objects().values(),
                tombstone ? new ObjectNumber(Long.MAX_VALUE, 0) : epoch.firstOpen(),
                map.changeIndex(),
                context.steady() + (tombstone ? 0 : Math.min(MAX_DELAY_NANOS, delay)),
                map.erasures(),
                tombstone || (map.withErased().isEmpty() && !epoch.uploadsAcrossErasure()),
                tombstone && age() >= TOMBSTONE_NANOS);
        held = true;
        epoch.sweepPlanned();
    }

    private <T> void run(Callable<T> work, Consumer<T> done) {
        busy = true;
        int before = listed == null ? 0 : listed.garbage().size();
        epoch.run(() -> work, (result, failure) -> {
            busy = false;
            if (failure == null || (listed != null && listed.garbage().size() < before)) {
                backoff.succeeded();
            }
            if (failure == null) {
                done.accept(result);
            } else if (!epoch.ended()) {
                backoff.failed(failure);
            }
        });
    }

    private Callable<FolderListing.Result> listing() {
        String folder = map.folder();
        boolean tombstone = map.isTombstone();
        long now = context.group().loop().now();
        long grace = grace();
        boolean over = grace == 0 || (tombstone && age() >= grace);
        return () -> {
            FolderListing listing = new FolderListing(context.archive().objects(), folder, plan.kept(), plan.below());
            if (over || listing.hasNewErasures(plan.erasures())) {
                return listing.deleteAll(!over);
            }
            return tombstone ? listing.deleteNothing() : listing.deleteExpired(now, grace);
        };
    }

    private Callable<Void> marking() {
        String folder = map.folder();
        return () -> {
            FolderListing.markErased(context.archive().objects(), folder, plan.erasures());
            return null;
        };
    }

    private Void deleteSome() throws IOException {
        ArrayDeque<String> garbage = listed.garbage();
        for (int i = 0; i < DELETED_PER_JOB && !garbage.isEmpty(); i++) {
            // An object that cannot be deleted stays at the end, where it does not block the others.
            garbage.addLast(garbage.removeFirst());
            context.archive().objects().delete(garbage.getLast());
            garbage.removeLast();
            context.jobs().deletedObjects.increment();
        }
        return null;
    }

    boolean failing() {
        return backoff.failing();
    }
}
