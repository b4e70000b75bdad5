package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.web.Names;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The broker's info on a consumer. The tree keeps the fields that have no accessor. */
public record ConsumerInfo(JsonNode json) {
    private static final Pattern OF_CONNECTOR = Pattern.compile(Names.CONNECTOR + "(-reset)?");

    public JsonNode created() {
        return json.path("created");
    }

    public JsonNode config() {
        return json.path("config");
    }

    public String name() {
        return json.path("name").asText();
    }

    public String stream() {
        return json.path("stream_name").asText();
    }

    /** The connector that the consumer is named after. */
    public Optional<String> connectorId() {
        return Optional.of(OF_CONNECTOR.matcher(name()))
                .filter(Matcher::matches)
                .map(match -> match.group(1));
    }

    public long numPending() {
        return json.path("num_pending").asLong();
    }

    public long numAckPending() {
        return json.path("num_ack_pending").asLong();
    }

    public long numWaiting() {
        return json.path("num_waiting").asLong();
    }

    public long numRedelivered() {
        return json.path("num_redelivered").asLong();
    }

    public long maxAckPending() {
        return config().path("max_ack_pending").asLong();
    }

    public String numPendingText() {
        return json.path("num_pending").asText("0");
    }

    public long deliveredStreamSeq() {
        return json.at("/delivered/stream_seq").asLong();
    }

    public JsonNode lastDelivery() {
        return json.at("/delivered/last_active");
    }

    public JsonNode lastAck() {
        return json.at("/ack_floor/last_active");
    }

    public JsonNode pauseUntil() {
        return config().path("pause_until");
    }

    public boolean isPaused() {
        return json.path("paused").asBoolean();
    }

    /** The messages that are not yet delivered or not yet acknowledged. */
    public long unprocessed() {
        return numPending() + numAckPending();
    }

    public boolean isPush() {
        return !config().path("deliver_subject").asText("").isEmpty();
    }

    public boolean isPushBound() {
        return json.path("push_bound").asBoolean();
    }

    /** Ordered and ephemeral consumers, such as the watchers of buckets, have no durable name. */
    public boolean isDurable() {
        return config().hasNonNull("durable_name");
    }

    public boolean isWindowFull() {
        return maxAckPending() > 0 && numAckPending() >= maxAckPending();
    }

    /** Empty for a consumer of all subjects. */
    public List<String> filters() {
        String one = config().path("filter_subject").asText("");
        return one.isEmpty()
                ? config().path("filter_subjects")
                        .valueStream()
                        .map(JsonNode::asText)
                        .toList()
                : List.of(one);
    }

    /** The filters, or {@code >} without any. */
    public List<String> subjects() {
        return filters().isEmpty() ? List.of(">") : filters();
    }

    public Optional<String> deadLetterSubject() {
        String key = ConsumerMetadata.PREFIX + ConsumerMetadata.DEAD_LETTER_SUBJECT;
        return Optional.of(config().path("metadata").path(key).asText()).filter(subject -> !subject.isEmpty());
    }
}
