package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.movein.link.Link;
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
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Hands one stream's writes and consumers to the target. The two servers never take writes at the same time: after a failure
 * the origin gets them back only if the target cannot have them.
 */
public final class CutOver {
    private static final Duration RETRY = Duration.ofMillis(500);

    /**
     * @param settle how long workers get to finish their messages
     * @param pausesConsumers whether the origin can pause them
     */
    public record Setting(
            Server origin, Server target, Link link, Duration settle, boolean pausesConsumers, Consumer<String> say) {}

    private final Setting setting;
    private final Server target;
    private final StreamMove move;
    private final String name;
    private final OriginStream origin;

    /** Whether a request by which the target takes over may still take effect. */
    private boolean outcomeUnknown;

    public CutOver(Setting setting, StreamMove move) {
        this.setting = setting;
        this.target = setting.target;
        this.move = move;
        this.name = move.name();
        this.origin = new OriginStream(setting.origin, name);
    }

    /** Answers the write pause; empty if an earlier run has ended it. */
    public Optional<Duration> run() {
        Optional<Duration> pause = move.awaitsCutOver() ? Optional.of(handOver()) : Optional.empty();
        if (move.stage() != StreamMove.Stage.MOVED) {
            TargetConsumers consumers = new TargetConsumers(target, name);
            if (move.method() == StreamMove.Method.MIRROR) {
                consumers.recreate(origin.consumers());
            } else {
                consumers.resume();
            }
            if (!move.consumers().isEmpty()) {
                say(Amounts.count(move.consumers().size(), "consumer") + " ready");
            }
            origin.markMoved();
            say("marked as moved at the origin");
        }
        JsonNode copy = target.findStream(name);
        if (Marks.isCopyOf(copy, move.origin())) {
            boolean sealed = move.origin().at("/config/sealed").asBoolean();
            target.api("STREAM.UPDATE." + name, StreamConfigs.finished(copy).put("sealed", sealed));
        }
        return pause;
    }

    private Duration handOver() {
        Instant stopped;
        try {
            // A queue waits the whole time, so that it still has the ids that publishers may repeat.
            if (!Marks.isStopped(move.origin())
                    && setting.pausesConsumers
                    && origin.pauseConsumers(setting.settle, move.isQueue())) {
                say("consumers paused at the origin");
            }
            if (!setting.link.await(target.timeout())) {
                throw new MoveException("the link is down");
            }
            stopped = origin.stopWrites();
            say("writes stopped");
            if (move.method() == StreamMove.Method.MIRROR) {
                promote();
            } else {
                restore();
            }
        } catch (MoveException e) {
            throw giveBack(e);
        }
        if (!setting.link.awaitInterest()) {
            say("the link is down, so clients of the origin cannot publish");
        }
        Duration pause = Duration.between(stopped, Instant.now());
        say("the target takes the writes, after a pause of " + pause.toMillis() + " ms");
        return pause;
    }

    private long lastSequence() {
        return origin.lastSequence(!move.origin().at("/config/no_ack").asBoolean());
    }

    /** Schedules and delete markers are stored without a publish. The target goes on making them. */
    private boolean writesItself() {
        return move.origin().at("/config/allow_msg_schedules").asBoolean()
                || move.origin().at("/config/subject_delete_marker_ttl").asLong() > 0;
    }

    /** A restored stream is sealed at the end, since a new stream cannot be sealed. */
    private ObjectNode config(JsonNode atOrigin) {
        ObjectNode config = StreamConfigs.atTarget(atOrigin, move.replicas());
        return move.method() == StreamMove.Method.BACKUP ? config.put("sealed", false) : config;
    }

    private void promote() {
        Mirror mirror = new Mirror(setting.origin, target, move, setting.say);
        long last = lastSequence();
        long awaited;
        JsonNode info;
        do {
            awaited = last;
            mirror.await(awaited, false);
            mirror.reconcile();
            info = origin.info();
            last = info.at("/state/last_seq").asLong();
        } while (last > awaited && !writesItself());
        ObjectNode config = config(info);
        takeOver(() -> target.api("STREAM.UPDATE." + name, config));
    }

    private void restore() {
        lastSequence();
        try (Backup backup = new Backup(name)) {
            backup.take(setting.origin);
            say("backup taken");
            JsonNode info = origin.info();
            if (info.at("/state/last_seq").asLong() > backup.lastSequence() && !writesItself()) {
                throw new MoveException(name + ": the origin stored a message after the backup");
            }
            Deadline deadline = Deadline.in(target.timeout());
            while (!tryRestore(backup, config(info))) {
                if (!deadline.pause(RETRY)) {
                    outcomeUnknown = true;
                    throw new MoveException(name + ": the name is in use at the target");
                }
            }
        } catch (IOException e) {
            throw new MoveException(name + ": cannot keep the backup in a temporary file: " + e, e);
        }
    }

    /** False while the restore of an earlier run holds the name. That one either ends with a stream or is dropped. */
    private boolean tryRestore(Backup backup, ObjectNode config) throws IOException {
        String subject;
        try {
            subject = backup.upload(target, config);
        } catch (RefusedException e) {
            if (!e.is(JsError.STREAM_NAME_EXIST_RESTORE_FAILED)) {
                throw e;
            }
            return isTakenOver();
        }
        takeOver(() -> backup.complete(target, subject));
        return true;
    }

    private void takeOver(Runnable request) {
        outcomeUnknown = true;
        try {
            request.run();
        } catch (RefusedException e) {
            outcomeUnknown = isTakenOver();
            throw e;
        }
    }

    private boolean isTakenOver() {
        JsonNode copy = target.findStream(name);
        return Marks.isCopyOf(copy, move.origin()) && !copy.path("config").hasNonNull("mirror");
    }

    private MoveException giveBack(MoveException cause) {
        String stuck = name + " may take no writes until the command is run again.";
        try {
            // An earlier run may have sent its last request just before it ended.
            if (outcomeUnknown || (Marks.isStopped(move.origin()) && isTakenOver())) {
                return new MoveException(cause.getMessage() + "\n" + stuck, cause);
            }
            origin.resume();
            return new MoveException(cause.getMessage() + "\n" + name + " works at the origin as before.", cause);
        } catch (MoveException e) {
            return new MoveException(cause.getMessage() + "\n" + e.getMessage() + "\n" + stuck, cause);
        }
    }

    private void say(String text) {
        setting.say.accept(name + ": " + text);
    }
}
