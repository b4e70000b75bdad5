package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.StreamConfigs;
import io.penstock.movein.plan.StreamMove;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.RefusedException;
import io.penstock.movein.server.Server;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The target's mirror of one stream. */
public final class Mirror {
    /** The mirror is near enough for the cut-over when it needs less than this for what the origin has. */
    private static final Duration NEAR = Duration.ofSeconds(1);

    private static final Duration REPORT = Duration.ofSeconds(2);
    private static final long LONGEST_POLL_MILLIS = 200;

    private final Server origin;
    private final Server target;
    private final StreamMove move;
    private final String name;
    private final Consumer<String> say;

    public Mirror(Server origin, Server target, StreamMove move, Consumer<String> say) {
        this.origin = origin;
        this.target = target;
        this.move = move;
        this.name = move.name();
        this.say = say;
    }

    public void create(String api) {
        target.api("STREAM.CREATE." + name, StreamConfigs.mirror(move.origin(), move.replicas(), api));
        say.accept(name + ": mirror created");
    }

    /** Returns when the mirror is close behind the origin. */
    public void catchUp() {
        Deadline near;
        do {
            near = Deadline.in(NEAR);
            await(origin.stream(name).at("/state/last_seq").asLong(), true);
        } while (near.passed());
        if (state(target).path("messages").asLong()
                > state(origin).path("messages").asLong()) {
            removeDeleted();
        }
    }

    /**
     * Waits until the mirror has a sequence.
     *
     * @param patient whether progress starts the time-out again
     */
    void await(long sequence, boolean patient) {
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
                if (patient && !error.isEmpty()) {
                    // A mirror with discard: new may be full of messages that the origin has deleted.
                    removeDeleted();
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
        JsonNode whole = state(origin);
        long messages = whole.path("messages").asLong();
        return "%s: %d%% copied, %s of %s%s"
                .formatted(
                        name,
                        Math.min(99, 100 * copied.path("messages").asLong() / Math.max(1, messages)),
                        Amounts.bytes(copied.path("bytes").asLong()),
                        Amounts.bytes(whole.path("bytes").asLong()),
                        error.isEmpty() ? "" : "; " + error);
    }

    /** Makes the mirror equal to an origin that takes no writes. A mirror does not follow deletes and purges. */
    void reconcile() {
        JsonNode copy = state(target);
        JsonNode whole = state(origin);
        if (!copy.path("messages").equals(whole.path("messages"))
                || (copy.path("messages").asLong() > 0
                        && !copy.path("first_seq").equals(whole.path("first_seq")))) {
            removeDeleted();
            copy = state(target);
            whole = state(origin);
        }
        long missing = whole.path("messages").asLong() - copy.path("messages").asLong();
        if (missing > 0 && !isExpiring(whole)) {
            throw new MoveException(("%s: the mirror lacks %s that the origin has; its limits may have removed them."
                            + " Delete the stream at the target and run the command again")
                    .formatted(name, Amounts.count(missing, "message")));
        }
    }

    /** Whether the two servers may differ because their clocks remove messages at different moments. */
    private boolean isExpiring(JsonNode whole) {
        JsonNode config = move.origin().path("config");
        long maxAge = config.path("max_age").asLong();
        return config.path("allow_msg_ttl").asBoolean()
                || config.path("allow_msg_schedules").asBoolean()
                || (maxAge > 0
                        && GoTime.parse(whole.path("first_ts").asText())
                                .plusNanos(maxAge)
                                .isBefore(Instant.now().plusSeconds(60)));
    }

    /** Removes from the mirror what the origin no longer has. Safe while the origin takes writes. */
    private void removeDeleted() {
        JsonNode copy = state(target);
        JsonNode whole = state(origin);
        long first =
                Math.min(whole.path("first_seq").asLong(), copy.path("last_seq").asLong() + 1);
        if (copy.path("messages").asLong() > 0 && first > copy.path("first_seq").asLong()) {
            target.api("STREAM.PURGE." + name, Server.object().put("seq", first));
            copy = state(target);
        }
        if (whole.path("num_deleted").asLong() == 0 || copy.path("messages").equals(whole.path("messages"))) {
            return;
        }
        JsonNode here = stateWithDeleted(target);
        Set<Long> gone =
                here.path("deleted").valueStream().map(JsonNode::asLong).collect(Collectors.toSet());
        stateWithDeleted(origin)
                .path("deleted")
                .valueStream()
                .map(JsonNode::asLong)
                .filter(sequence -> sequence >= here.path("first_seq").asLong()
                        && sequence <= here.path("last_seq").asLong()
                        && !gone.contains(sequence))
                .forEach(this::delete);
    }

    private void delete(long sequence) {
        try {
            target.api(
                    "STREAM.MSG.DELETE." + name,
                    Server.object().put("seq", sequence).put("no_erase", true));
        } catch (RefusedException e) {
            // The mirror's own limits may have removed it meanwhile.
            if (!e.is(JsError.SEQUENCE_NOT_FOUND) && !e.description().contains("no message found")) {
                throw e;
            }
        }
    }

    private JsonNode state(Server server) {
        return server.stream(name).path("state");
    }

    private JsonNode stateWithDeleted(Server server) {
        return server.api("STREAM.INFO." + name, Server.object().put("deleted_details", true))
                .path("state");
    }
}
