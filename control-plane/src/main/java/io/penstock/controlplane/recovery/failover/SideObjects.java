package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Publishes an object bucket's side stream. Chunks go on behind those that the standby had copied, and an object's metadata
 * follows once the live bucket has all of them.
 */
final class SideObjects {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern METADATA = Pattern.compile("(\\$O\\.[^.]+)\\.M\\..+");
    /** Any client may have written the metadata, and a wildcard would name the chunks of other objects. */
    private static final Pattern NUID = Pattern.compile("[^\\s.*>]{1,255}");

    /** Further replaced versions keep their chunks. */
    private static final int MAX_REPLACED = 10_000;

    /** The subjects of chunks. A renamed object keeps its chunks, so replaced ones are removed only at the end. */
    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
    static final class Versions {
        private final Set<String> replaced = new HashSet<>();
        private final Set<String> renamed = new HashSet<>();
    }

    private final JetStream jetStream;
    private final Found live;
    private final String side;
    private final SideValues values;
    private final Versions versions;

    SideObjects(JetStream jetStream, Found live, String side, SideValues values, Versions versions) {
        this.jetStream = jetStream;
        this.live = live;
        this.side = side;
        this.values = values;
        this.versions = versions;
    }

    /** Returns once the message is stored or replaced. Throws 422 for one that must stay. */
    void publish(RawMessage message) {
        if (METADATA.matcher(message.subject()).matches()) {
            publishMetadata(message);
            return;
        }
        if (firstInSide(message.subject()).filter(seq -> seq < message.seq()).isPresent()) {
            throw SideForm.refused("An earlier chunk of its object was refused.");
        }
        Optional<RawMessage> held = values.held(message.subject());
        if (values.follows(message, held)) {
            values.storeAfter(message, held);
        } else if (!values.isFromSide(held) && !wasCopied(message)) {
            throw SideForm.refused("The upload of its object went on in " + live.name() + " without it.");
        }
    }

    private void publishMetadata(RawMessage message) {
        Optional<RawMessage> held = values.held(message.subject());
        Optional<String> chunks = chunksOf(message);
        Optional<String> before = held.flatMap(SideObjects::chunksOf);
        boolean copiedWhole = chunks.filter(subject -> !values.isFromSide(values.held(subject)))
                .isPresent();
        if (copiedWhole && !chunks.equals(before)) {
            versions.renamed.add(chunks.get());
        }
        if (!values.follows(message, held)) {
            if (chunks.isPresent() && !chunks.equals(before)) {
                purge(side, chunks.get());
                if (!copiedWhole) {
                    purge(live.name(), chunks.get());
                }
            }
            return;
        }
        JsonNode object = read(message);
        if (chunks.isPresent() && count(chunks.get()) != object.path("chunks").asLong()) {
            throw SideForm.refused(live.name() + " lacks chunks of the object "
                    + object.path("name").asText() + ".");
        }
        values.storeAfter(message, held);
        if (!before.equals(chunks) && versions.replaced.size() < MAX_REPLACED) {
            before.ifPresent(versions.replaced::add);
        }
    }

    /** Removes the chunks of one version that a published object or deletion has replaced. False if none was left. */
    boolean purgeReplaced() {
        Optional<String> next = versions.replaced.stream().findAny();
        next.filter(subject -> !versions.renamed.contains(subject)).ifPresent(subject -> purge(live.name(), subject));
        next.ifPresent(versions.replaced::remove);
        return next.isPresent();
    }

    /** The subject of an object's chunks; empty for a deleted or empty object and for a link. */
    private static Optional<String> chunksOf(RawMessage metadata) {
        JsonNode object = read(metadata);
        String nuid = object.path("nuid").asText();
        Matcher subject = METADATA.matcher(metadata.subject());
        boolean has = !object.path("deleted").asBoolean()
                && object.path("chunks").asLong() > 0
                && NUID.matcher(nuid).matches();
        return has && subject.matches() ? Optional.of(subject.group(1) + ".C." + nuid) : Optional.empty();
    }

    private static JsonNode read(RawMessage metadata) {
        try {
            return JSON.readTree(metadata.payload());
        } catch (IOException noJson) {
            return MissingNode.getInstance();
        }
    }

    private boolean wasCopied(RawMessage chunk) {
        return jetStream
                .message(live.account(), live.name(), FailbackPlan.at(chunk.seq()))
                .map(RawMessage::of)
                .filter(copy -> copy.subject().equals(chunk.subject()))
                .isPresent();
    }

    private Optional<Long> firstInSide(String subject) {
        return jetStream
                .message(live.account(), side, FailbackPlan.at(1).put("next_by_subj", subject))
                .map(first -> first.path("seq").asLong());
    }

    private long count(String subject) {
        JsonNode query = JsonNodeFactory.instance.objectNode().put("subjects_filter", subject);
        return jetStream.stream(live.account(), live.name(), query)
                .state()
                .path("subjects")
                .path(subject)
                .asLong();
    }

    private void purge(String stream, String subject) {
        jetStream.ensure(
                live.account(),
                "STREAM.PURGE." + stream,
                JsonNodeFactory.instance.objectNode().put("filter", subject));
    }
}
