package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.jetstream.GoTime;
import java.time.Instant;

/** What the command notes on the two servers. A later run reads from it how far the move has come. */
public final class Marks {
    /** Metadata at the target until the move is finished: the creation time of the origin's stream. */
    static final String ORIGIN = "move-in.origin";

    /** Metadata at the origin: since when the stream takes no writes, and its former subjects, separated by spaces. */
    static final String STOPPED = "move-in.stopped";

    static final String SUBJECTS = "move-in.subjects";

    /** Metadata at the origin: up to which sequence the messages were compared when the writes were stopped. */
    static final String COMPARED = "move-in.compared";

    /** Metadata at the origin: when the move was finished. */
    static final String MOVED = "move-in.moved";

    /** A consumer with this {@code pause_until} was paused by the command and not by its owner. */
    public static final Instant PAUSED_UNTIL = Instant.parse("2200-01-01T00:00:00Z");

    private Marks() {}

    /** Empty if the stream has no such mark. */
    static String of(JsonNode stream, String key) {
        return stream.path("config").path("metadata").path(key).asText("");
    }

    /** Whether a stream of the target was made for this stream of the origin, and its move is not finished. */
    public static boolean isCopyOf(JsonNode target, JsonNode origin) {
        return of(target, ORIGIN).equals(identity(origin));
    }

    static String identity(JsonNode origin) {
        return GoTime.parse(origin.path("created").asText()).toString();
    }

    public static boolean isStopped(JsonNode origin) {
        return !of(origin, STOPPED).isEmpty();
    }

    public static Instant stoppedAt(JsonNode origin) {
        return Instant.parse(of(origin, STOPPED));
    }

    public static long compared(JsonNode origin) {
        return isStopped(origin) ? origin.at("/config/metadata").path(COMPARED).asLong() : 0;
    }

    /** Whether the command has paused this consumer. */
    public static boolean isHeld(JsonNode consumer) {
        JsonNode until = consumer.path("config").path("pause_until");
        return until.isTextual() && GoTime.parse(until.asText()).equals(PAUSED_UNTIL);
    }
}
