package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.text.StreamBirth;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The broker's info on a stream. The tree keeps the fields that have no accessor. */
public record StreamInfo(JsonNode json) {
    /** Stands for a stream that does not exist. */
    public static final StreamInfo NONE = new StreamInfo(MissingNode.getInstance());

    /** In the metadata of a restored stream: the snapshot's id. */
    public static final String RESTORED_FROM = "penstock.restored_from";

    /** A restored interest stream may keep messages that no consumer needs, so a count of removals is an upper bound. */
    public boolean wasRestored() {
        return metadata().has(RESTORED_FROM);
    }

    public JsonNode created() {
        return json.path("created");
    }

    /** Tells this stream from others that have had its name. */
    public String birth() {
        return StreamBirth.of(notes(), createdNanos());
    }

    public boolean hasBirth(String birth) {
        return StreamBirth.matches(birth, notes(), createdNanos());
    }

    private long createdNanos() {
        return created().isTextual() ? GoTime.nanos(Instant.parse(created().asText())) : 0;
    }

    private Map<String, String> notes() {
        return metadata().properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, note -> note.getValue().asText()));
    }

    public JsonNode config() {
        return json.path("config");
    }

    public JsonNode state() {
        return json.path("state");
    }

    public JsonNode cluster() {
        return json.path("cluster");
    }

    public String name() {
        return config().path("name").asText();
    }

    public JsonNode metadata() {
        return config().path("metadata");
    }

    public JsonNode mirror() {
        return config().path("mirror");
    }

    public String retention() {
        return config().path("retention").asText("limits");
    }

    public int replicas() {
        return config().path("num_replicas").asInt(1);
    }

    public long maxBytes() {
        return config().path("max_bytes").asLong();
    }

    public long maxAgeNanos() {
        return config().path("max_age").asLong();
    }

    public long messages() {
        return state().path("messages").asLong();
    }

    public long bytes() {
        return state().path("bytes").asLong();
    }

    /** What one replica stores. */
    public long localBytes() {
        return state().path("local_bytes").asLong(bytes());
    }

    /** What one replica stores or reserves, whichever is more. The account's limits count this. */
    public long takenBytes() {
        return Math.max(localBytes(), ArchiveSetting.reserved(config()));
    }

    public long firstSeq() {
        return state().path("first_seq").asLong();
    }

    public long lastSeq() {
        return state().path("last_seq").asLong();
    }

    public long numSubjects() {
        return state().path("num_subjects").asLong();
    }

    public long consumerCount() {
        return state().path("consumer_count").asLong();
    }

    /** Counts and sequences are unsigned, so the API shows them as text. */
    public String messagesText() {
        return state().path("messages").asText("0");
    }

    public JsonNode firstTime() {
        return state().path("first_ts");
    }

    public JsonNode lastTime() {
        return state().path("last_ts");
    }

    public JsonNode sources() {
        return config().path("sources");
    }

    public long maxMsgs() {
        return config().path("max_msgs").asLong();
    }

    public long maxMsgsPerSubject() {
        return config().path("max_msgs_per_subject").asLong();
    }

    public long maxMsgSize() {
        return config().path("max_msg_size").asLong();
    }

    public boolean isSealed() {
        return config().path("sealed").asBoolean();
    }

    public boolean isCounter() {
        return config().path("allow_msg_counter").asBoolean();
    }

    public boolean noAck() {
        return config().path("no_ack").asBoolean();
    }

    public boolean isMirror() {
        return config().hasNonNull("mirror");
    }

    /** False for a stream without a leader: nothing is known of what it holds. */
    public boolean hasState() {
        return json.has("state");
    }

    public boolean hasLeader() {
        return !cluster().path("leader").asText("").isEmpty();
    }

    public boolean inMemory() {
        return "memory".equals(config().path("storage").asText());
    }

    public boolean discardsNew() {
        return "new".equals(config().path("discard").asText());
    }

    /** The broker marks a stream that it has promoted. */
    public boolean wasPromoted() {
        return !isMirror() && metadata().has(MetadataFlag.PROMOTION_KEY);
    }

    public boolean isSuperseded() {
        return json.hasNonNull("superseded_by");
    }

    /** The stream that has superseded it, or is about to; empty text for none. */
    public String successor() {
        return json.at("/superseded_by/stream").asText();
    }

    /** Whether it is superseded by a stream that was deleted or lost since. */
    public boolean lacksSuccessor() {
        return json.at("/superseded_by/missing").asBoolean();
    }

    /** Whether it is a failover mirror. */
    public boolean isStandby() {
        return isMirror()
                && "true"
                        .equalsIgnoreCase(
                                metadata().path(FailoverMetadata.ENABLED).asText());
    }

    /** Whether this failover mirror will never copy again, because its origin was created again, rolled back or lost messages. */
    public boolean hasStoppedCopying() {
        return failover().path("stopped").asBoolean();
    }

    /** Whether it has decided to hand over to a mirror that is not promoted yet. */
    public boolean awaitsSuccessor() {
        return "decided".equals(json.at("/superseded_by/pending").asText());
    }

    /** A missing node unless it is a failover mirror with a leader. */
    public JsonNode failover() {
        return json.path("failover");
    }

    /** Why this failover mirror is not a current and whole copy. */
    public Optional<String> failoverError() {
        return Optional.ofNullable(failover().path("error").asText(null)).or(this::failoverGap);
    }

    /** As {@link #failoverError}, but without the report that the origin does not answer. */
    public Optional<String> failoverDamage() {
        return failoverError()
                .filter(error -> !error.endsWith(" does not answer"))
                .or(this::failoverGap);
    }

    private Optional<String> failoverGap() {
        long gap = failover().path("gap").asLong();
        String lacking = "it lacks " + gap + " of its origin's earlier messages; create the mirror again to copy them";
        return gap > 0 ? Optional.of(lacking) : Optional.empty();
    }

    /** How old the state is that promoting this failover mirror would give; empty before its first copy. */
    public Optional<Duration> failoverAge() {
        return BrokerTimes.of(failover().path("copied_at")).flatMap(this::since);
    }

    /** By the broker's clock, in whole milliseconds. */
    public Optional<Duration> since(Instant time) {
        return BrokerTimes.of(json.path("ts"))
                .map(now -> Duration.ofMillis(
                        Math.max(0, Duration.between(time, now).toMillis())));
    }

    /** How many sequences from its first to below this one have had a message. */
    public long usedBelow(long sequence) {
        return sequence - firstSeq() - FailoverMetadata.skippedBetween(config(), firstSeq(), sequence - 1);
    }

    public List<String> formerNames() {
        return FailoverMetadata.formerNames(config());
    }

    public String firstName() {
        return FailoverMetadata.firstName(config());
    }

    public List<String> subjects() {
        return config().path("subjects").valueStream().map(JsonNode::asText).toList();
    }

    /** Empty on a node that has neither a cluster nor a gateway. */
    public Optional<String> region() {
        return Optional.ofNullable(cluster().path("name").textValue()).filter(name -> !name.isEmpty());
    }

    /** The other regions that have a stream of the same name, made while they were cut off. */
    public List<String> namesakes() {
        return json.path("conflicts")
                .valueStream()
                .filter(conflict -> "name".equals(conflict.path("kind").asText()))
                .map(conflict -> conflict.path("region").asText())
                .toList();
    }
}
