package io.penstock.jetstream.archive;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.storage.StorageException;

/** Drives one stream's uploads, rewrites and sweeps: each second, and whenever one can go on. Owned by the loop. */
final class StreamArchiver {
    private final ArchiveContext context;
    private final GroupContext group;
    private final StreamMachine stream;
    private final Backoff planning;
    private final MissingObjects missing;

    private ArchivePolicy policy = ArchivePolicy.NONE;
    private Epoch epoch;
    private Uploads uploads;
    private Rewrites rewrites;
    private Sweeps sweeps;
    private GroupLoop.Timer timer;
    private boolean woken;
    private ArchiveJobs.Missing reported = ArchiveJobs.Missing.NONE;

    /** Whether the last step could not start an upload that is due. Further messages do not change that. */
    private boolean blocked;

    StreamArchiver(ArchiveContext context, StreamMachine stream) {
        this.context = context;
        this.group = context.group();
        this.stream = stream;
        this.planning = new Backoff(context, stream, "planning");
        this.missing = new MissingObjects(stream);
        newEpoch();
        timer = group.loop().schedule(ArchiveContext.SECOND, this::tick);
        stream.archive().watch(() -> {
            if (!woken && !blocked && uploads.isDueBySize(policy())) {
                wake();
            }
        });
    }

    void configure(ArchivePolicy next) {
        policy = next;
        wake();
    }

    private ArchivePolicy policy() {
        return stream.phase() == Phase.IMPORTING ? policy.whileArriving() : policy;
    }

    private void newEpoch() {
        epoch = new Epoch(context, stream, this::wake);
        uploads = new Uploads(epoch);
        rewrites = new Rewrites(epoch);
        sweeps = new Sweeps(epoch, missing);
    }

    private void endEpoch() {
        epoch.end();
        uploads.cancel();
        rewrites.cancel();
    }

    private void tick() {
        timer = group.loop().schedule(ArchiveContext.SECOND, this::tick);
        if (epoch.ended()) {
            endEpoch();
            newEpoch();
        }
        try {
            reported = stream.failure() == null ? missing.check() : reported;
        } catch (StorageException e) {
            planning.failed(e);
        }
        boolean uploadsFailing = planning.failing() || epoch.failing() || uploads.failing();
        stream.archive()
                .noteUploadsFailing(
                        uploadsFailing || !context.archive().objects().isStarted());
        boolean failing = uploadsFailing || rewrites.failing() || sweeps.failing();
        context.jobs().report(stream, new ArchiveJobs.Health(failing, rewrites.eraseSeconds(), reported));
        wake();
    }

    private void wake() {
        if (!woken) {
            woken = true;
            group.loop().execute(this::step);
        }
    }

    private void step() {
        assert OnLoop.check(group.loop());
        woken = false;
        blocked = true;
        if (stream.failure() != null || group.streams().diverged(stream.id())) {
            epoch.end();
        }
        if (epoch.ended() || planning.waiting() || !group.canArchive()) {
            return;
        }
        try {
            sweeps.step();
            uploads.step(policy());
            rewrites.step();
            planning.succeeded();
            blocked = uploads.isDueBySize(policy());
        } catch (StorageException e) {
            planning.failed(e);
        }
    }

    void stop() {
        timer.cancel();
        stream.archive().watch(null);
        endEpoch();
        context.jobs().report(stream, ArchiveJobs.Health.GOOD);
    }
}
