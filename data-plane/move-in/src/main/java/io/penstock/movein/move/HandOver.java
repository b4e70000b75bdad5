package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.Marks;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.RefusedException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.JsError;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The steps that hand one stream's writes and consumers to the target, in their order. The two servers never take writes at the
 * same time: after a failure the origin gets them back only if the target cannot have them.
 */
final class HandOver {
    private static final Duration RETRY = Duration.ofMillis(500);

    private final CutOver.Setting setting;
    private final Server target;
    private final StreamMove move;
    private final String name;
    private final OriginStream origin;
    private final UnfinishedJobs unfinished;
    private final TargetConsumers consumers;

    /** Null if the stream moves by backup, or the target has taken over. */
    private final Mirror mirror;

    private HeldRepublish held;
    private boolean paused;

    /** The origin's info when its writes were stopped. */
    private JsonNode stopped;

    /** Whether the request by which the target takes over may still take effect. */
    private boolean outcomeUnknown;

    HandOver(CutOver.Setting setting, StreamMove move, Mirror mirror) {
        this.setting = setting;
        this.target = setting.target();
        this.move = move;
        this.name = move.name();
        this.mirror = mirror;
        this.origin = new OriginStream(setting.origin(), name, move.isQueue());
        this.unfinished = new UnfinishedJobs(setting.origin(), name);
        this.consumers = new TargetConsumers(target, name, unfinished::of, setting.say());
    }

    String name() {
        return name;
    }

    boolean awaitsCutOver() {
        return move.awaitsCutOver();
    }

    void prepare() {
        if (mirror != null && !move.isWithoutWrites()) {
            say("comparing the mirror with the origin");
            mirror.verify();
            closeIn();
        }
    }

    void pauseConsumers() {
        paused = !move.isWithoutWrites() && setting.pausesConsumers() && origin.pauseConsumers();
    }

    /** What a worker finishes at the origin after the cut-over would run again at the target. */
    void awaitWorkers() {
        if (paused) {
            // A queue waits the whole time, so that it still has the ids that publishers may repeat.
            origin.awaitAcks(
                    move.isQueue() ? setting.settle() : Duration.ZERO,
                    setting.ackPatience(),
                    pending -> say("waiting for " + Amounts.count(pending, "acknowledgement")));
            say("consumers paused at the origin");
        }
    }

    /** Reads a backup, where one is needed, before the writes stop. */
    void findUnfinished() {
        if (!move.isWithoutWrites()) {
            findUnfinished(origin.consumers());
        }
    }

    private void findUnfinished(List<JsonNode> atOrigin) {
        // A work queue has deleted its finished jobs.
        if (!move.origin().at("/config/retention").asText().equals("workqueue")) {
            unfinished.read(atOrigin);
            if (!setting.allowsRepeats()) {
                unfinished.requireKnown(atOrigin);
            }
        }
    }

    /** Handles what has changed since the last call, so that little is left for the write pause. */
    void closeIn() {
        if (mirror != null && !move.isWithoutWrites()) {
            List<JsonNode> atOrigin = origin.consumers();
            mirror.compareNew();
            consumers.place(atOrigin);
        }
    }

    void stopWrites() {
        JsonNode info = origin.info();
        if (StreamConfigs.isQueue(info) != move.isQueue()) {
            throw new MoveException(name + ": its retention was changed during the move");
        }
        if (StreamConfigs.divertsRepublish(info)) {
            held = new HeldRepublish(setting.origin(), name);
        }
        stopped = origin.stopWrites(info, mirror == null ? 0 : mirror.compared());
        say("writes stopped");
        drain();
    }

    /** Returns when the origin has stored and republished all that was queued. */
    private void drain() {
        origin.awaitQueued(!stopped.at("/config/no_ack").asBoolean());
    }

    /** Makes the target's copy equal to the origin, or fails. The copy takes no writes yet. */
    void completeCopy() {
        if (setting.pausesConsumers()) {
            // An application may have created a consumer since the others were paused.
            origin.pauseConsumers();
        }
        if (mirror != null) {
            mirror.complete();
        } else {
            restore();
        }
        List<JsonNode> atOrigin = origin.consumers();
        if (mirror != null) {
            findUnfinished(atOrigin);
            consumers.place(atOrigin);
        } else {
            consumers.deleteUnmoved(move.isQueue());
        }
        consumers.compare(atOrigin);
        say("the copy has the origin's messages");
    }

    private void restore() {
        try (Backup backup = new Backup(name)) {
            backup.take(setting.origin());
            say("backup taken");
            Deadline deadline = Deadline.in(target.timeout());
            while (!tryRestore(backup)) {
                if (!deadline.pause(RETRY)) {
                    throw new MoveException(name + ": the name is in use at the target");
                }
            }
            say("backup restored");
            // A schedule that has fired since the backup is gone at the origin, and must stay in the copy.
            boolean writesItself = StreamConfigs.writesItself(stopped);
            Comparison comparison = new Comparison(setting.origin(), target, name);
            if (!comparison.isSparseWithEqualCounts()) {
                comparison.compareSequences(!writesItself);
            }
            long last = writesItself
                    ? backup.lastSequence()
                    : origin.info().at("/state/last_seq").asLong();
            if (target.stream(name).at("/state/last_seq").asLong() < last) {
                throw new MoveException(name + ": the origin stored a message after the backup");
            }
        } catch (IOException e) {
            throw new MoveException(name + ": cannot keep the backup in a temporary file: " + e, e);
        }
    }

    /** False while the restore of an earlier run holds the name. That one either ends with a stream or is dropped. */
    private boolean tryRestore(Backup backup) throws IOException {
        dropCopy();
        try {
            backup.complete(target, backup.upload(target, StreamConfigs.restored(stopped, move.replicas())));
            return true;
        } catch (RefusedException e) {
            if (!e.is(JsError.STREAM_NAME_EXIST_RESTORE_FAILED)) {
                throw e;
            }
            return false;
        }
    }

    private void dropCopy() {
        JsonNode copy = target.findStream(name);
        if (Marks.isCopyOf(copy, move.origin()) && StreamConfigs.isStandby(copy)) {
            target.api("STREAM.DELETE." + name, null);
        }
    }

    /** Answers the write pause. */
    Duration takeOver() {
        ObjectNode config = StreamConfigs.takingOver(origin.info(), move.replicas());
        JsonNode taken;
        outcomeUnknown = true;
        try {
            taken = target.api("STREAM.UPDATE." + name, config);
        } catch (RefusedException e) {
            outcomeUnknown = isTakenOver();
            throw e;
        }
        if (!setting.link().awaitInterest()) {
            say("the link is down, so clients of the origin cannot publish");
        }
        Duration pause = Duration.between(Marks.stoppedAt(stopped), Instant.now());
        if (held != null) {
            drain();
            held.releaseCopied(target, taken.at("/state/last_seq").asLong());
        }
        say("the target takes the writes, after a pause of " + pause.toMillis() + " ms");
        return pause;
    }

    void finish() {
        if (move.stage() != StreamMove.Stage.MOVED) {
            List<JsonNode> atOrigin = origin.consumers();
            if (move.method() == StreamMove.Method.MIRROR && !move.awaitsCutOver()) {
                unfinished.read(atOrigin);
                consumers.place(atOrigin);
            }
            consumers.resume(atOrigin);
            if (!atOrigin.isEmpty()) {
                say(Amounts.count(atOrigin.size(), "consumer") + " ready");
            }
            origin.markMoved();
            say("marked as moved at the origin");
        }
        JsonNode copy = target.findStream(name);
        if (Marks.isCopyOf(copy, move.origin())) {
            ObjectNode config = StreamConfigs.finished(copy);
            boolean sealed = move.origin().at("/config/sealed").asBoolean();
            target.api("STREAM.UPDATE." + name, sealed ? config.put("sealed", true) : config);
        }
    }

    private boolean isTakenOver() {
        JsonNode copy = target.findStream(name);
        return Marks.isCopyOf(copy, move.origin()) && !StreamConfigs.isStandby(copy);
    }

    /** Lets the origin serve again; false if the target may have taken over. */
    boolean giveBack() {
        // An earlier run may have sent its last request just before it ended.
        if (outcomeUnknown || (move.isWithoutWrites() && isTakenOver())) {
            return false;
        }
        origin.resume();
        if (held != null) {
            held.releaseAll();
        }
        try {
            if (mirror == null) {
                dropCopy();
            }
        } catch (MoveException e) {
            say("the next run deletes the restored copy: " + e.getMessage());
        }
        return true;
    }

    private void say(String text) {
        setting.say().accept(name + ": " + text);
    }
}
