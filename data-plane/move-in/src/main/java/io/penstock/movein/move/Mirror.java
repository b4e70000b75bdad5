package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.ConsumerMove;
import io.penstock.movein.plan.Marks;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.Server;
import java.time.Duration;
import java.util.function.Consumer;

/** The target's mirror of one stream. */
public final class Mirror {
    /** The mirror is near enough for the cut-over when it needs less than this for what the origin has. */
    private static final Duration NEAR = Duration.ofSeconds(1);

    private static final Duration REPORT = Duration.ofSeconds(2);
    private static final long LONGEST_POLL_MILLIS = 200;

    /** How often the comparison may fail to get closer to the origin's last message. */
    private static final int MAX_ROUNDS_BEHIND = 5;

    /** How many messages it may then leave for the write pause. Slow answers alone do not fail a move. */
    private static final long MAX_MESSAGES_BEHIND = 10_000;

    private final Server origin;
    private final Server target;
    private final StreamMove move;
    private final String name;
    private final Consumer<String> say;
    private final String api;
    private final Comparison comparison;

    /** The messages up to this sequence are compared. */
    private long compared;

    /** The mirror's configuration when it was found to lack nothing; null before that. */
    private JsonNode verified;

    /** @param api the prefix under which the target reaches the origin's JetStream */
    public Mirror(Server origin, Server target, StreamMove move, String api, Consumer<String> say) {
        this.origin = origin;
        this.target = target;
        this.move = move;
        this.name = move.name();
        this.api = api;
        this.say = say;
        this.comparison = new Comparison(origin, target, name);
        this.compared = Marks.compared(move.origin());
    }

    /** Creates the mirror, unless an earlier run has left one that fits. */
    public void start() {
        if (move.stage() == StreamMove.Stage.NEW) {
            create();
        } else if (!move.target().at("/config/mirror/external/api").asText().equals(api)) {
            replace(name + ": the target's copy cannot follow the origin");
        }
    }

    private ObjectNode config(JsonNode atOrigin) {
        return StreamConfigs.mirror(atOrigin, move.replicas(), api);
    }

    private void create() {
        compared = 0;
        target.api("STREAM.CREATE." + name, config(origin.stream(name)));
        say.accept(name + ": mirror created");
    }

    private void replace(String reason) {
        JsonNode copy = target.stream(name);
        if (!Marks.isCopyOf(copy, move.origin())
                || !StreamConfigs.isStandby(copy)
                || target.consumers(name).stream()
                        .anyMatch(one -> ConsumerMove.moves(one, false) && !Marks.isHeld(one))) {
            throw new MoveException(reason + ". The copy is in use; delete it at the target and run the command again");
        }
        say.accept(reason + "; copying the stream again");
        target.api("STREAM.DELETE." + name, null);
        create();
    }

    private void repairing(Runnable step) {
        try {
            step.run();
        } catch (Comparison.DifferenceException e) {
            replace(e.getMessage());
            step.run();
        }
    }

    /** Returns when the mirror is close behind the origin, and has its settings and sequences. */
    public void catchUp() {
        repairing(this::follow);
    }

    private JsonNode copySettings() {
        JsonNode config = config(origin.stream(name));
        target.api("STREAM.UPDATE." + name, config);
        return config;
    }

    private void follow() {
        JsonNode config = copySettings();
        Deadline near;
        do {
            near = Deadline.in(NEAR);
            await(lastAtOrigin(), true);
        } while (near.passed());
        comparison.compareSequences(true);
        verified = config;
    }

    /** Compares the whole stream while the origin takes writes. A mirror that differs is replaced once. */
    void verify() {
        repairing(() -> {
            compareNew();
            follow();
        });
    }

    /** Compares the messages that have come since the last call, until it is close behind the origin. */
    void compareNew() {
        long smallest = Long.MAX_VALUE;
        for (int behind = 0; behind < MAX_ROUNDS_BEHIND; ) {
            Deadline near = Deadline.in(NEAR);
            long last = lastAtOrigin();
            long count = last - compared;
            compareThrough(last, true);
            if (count == 0 || !near.passed()) {
                return;
            }
            behind += count < smallest ? 0 : 1;
            smallest = Math.min(smallest, count);
        }
        if (lastAtOrigin() - compared <= MAX_MESSAGES_BEHIND) {
            return;
        }
        throw new MoveException(name + ": the origin stores messages faster than they are compared. Run the command"
                + " nearer to the servers, or at a quieter time");
    }

    private void compareThrough(long last, boolean patient) {
        await(last, patient);
        comparison.compareMessages(compared, last);
        compared = last;
    }

    long compared() {
        return compared;
    }

    /**
     * Waits until the mirror has a sequence.
     *
     * @param patient whether progress starts the time-out again
     */
    private void await(long sequence, boolean patient) {
        Deadline deadline = Deadline.in(target.timeout());
        Deadline report = Deadline.in(REPORT);
        long reached = -1;
        for (long poll = 2; ; poll = Math.min(LONGEST_POLL_MILLIS, poll + 1 + poll / 4)) {
            JsonNode info = target.stream(name);
            long last = info.at("/state/last_seq").asLong();
            if (last >= sequence) {
                return;
            }
            if (patient && last > reached) {
                deadline = Deadline.in(target.timeout());
            }
            reached = last;
            String error = info.at("/mirror/error/description").asText("");
            if (report.passed()) {
                report = Deadline.in(REPORT);
                say.accept(progress(info.path("state"), error));
                if (!error.isEmpty()) {
                    // A mirror with discard: new may be full of messages that the origin has deleted, or have old
                    // limits.
                    verified = null;
                    copySettings();
                    comparison.compareSequences(true);
                }
            }
            if (!deadline.pause(Duration.ofMillis(poll))) {
                throw new MoveException("%s: the mirror stands at sequence %d of %d: %s"
                        .formatted(
                                name, last, sequence, error.isEmpty() ? "check the link in the origin's log" : error));
            }
        }
    }

    private String progress(JsonNode copied, String error) {
        JsonNode whole = origin.stream(name).path("state");
        long messages = whole.path("messages").asLong();
        return "%s: %d%% copied, %s of %s%s"
                .formatted(
                        name,
                        Math.min(99, 100 * copied.path("messages").asLong() / Math.max(1, messages)),
                        Amounts.bytes(copied.path("bytes").asLong()),
                        Amounts.bytes(whole.path("bytes").asLong()),
                        error.isEmpty() ? "" : "; " + error);
    }

    /** Makes the mirror equal to an origin that takes no writes, or fails. A mirror does not follow deletes and purges. */
    void complete() {
        JsonNode info = origin.stream(name);
        do {
            compareThrough(info.at("/state/last_seq").asLong(), false);
            if (!losesOnlyOldest(info) || !comparison.isSparseWithEqualCounts()) {
                comparison.compareSequences(true);
            }
            info = origin.stream(name);
        } while (info.at("/state/last_seq").asLong() > compared && !StreamConfigs.writesItself(info));
        // A schedule that was removed because it has fired must be followed by its firing.
        compareThrough(info.at("/state/last_seq").asLong(), false);
    }

    /** Whether any message that the mirror has wrongly removed since it was verified would show in its first sequence. */
    private boolean losesOnlyOldest(JsonNode atOrigin) {
        return config(atOrigin).equals(verified)
                && verified.path("max_msgs_per_subject").asLong() <= 1
                && !verified.path("allow_msg_ttl").asBoolean();
    }

    private long lastAtOrigin() {
        return origin.stream(name).at("/state/last_seq").asLong();
    }
}
