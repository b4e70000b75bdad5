package io.penstock.controlplane.streams.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Objects of a bucket: what their metadata messages say. */
@ApplicationScoped
public class ObjectItems {
    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final ObjectMapper json;
    private final Clock clock;

    ObjectItems(JetStream jetStream, StreamSubjects subjects, ObjectMapper json, Clock clock) {
        this.jetStream = jetStream;
        this.subjects = subjects;
        this.json = json;
        this.clock = clock;
    }

    /** An object's metadata, with the subject, sequence and time of the message that holds it. */
    record Stored(String subject, long seq, JsonNode time, ObjectNode meta) {
        ObjectChunks chunks(String account, StoredBucket bucket) {
            return new ObjectChunks(account, bucket, meta.path("nuid").asText());
        }
    }

    /** A page of the objects that are not deleted, behind the subject {@code after}. */
    StreamSubjects.Page<ObjectResource.ObjectItem> list(String account, StoredBucket bucket, String after, int size) {
        return subjects.list(
                new StreamSubjects.Query(account, bucket.stream(), "$O." + bucket.name() + ".M.>"),
                after,
                size,
                subject -> last(account, bucket, subject.name()).map(ObjectItems::view));
    }

    Stored get(String account, StoredBucket bucket, String name) {
        return find(account, bucket, name).orElseThrow(ProblemException::notFound);
    }

    Optional<Stored> find(String account, StoredBucket bucket, String name) {
        return subjects(bucket, name).stream()
                .flatMap(subject -> last(account, bucket, subject).stream())
                .findFirst();
    }

    /** Most clients write the name into the subject in URL-safe base64; the Java client uses the basic alphabet. */
    static List<String> subjects(StoredBucket bucket, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return Stream.of(Base64.getUrlEncoder(), Base64.getEncoder())
                .map(alphabet -> "$O." + bucket.name() + ".M." + alphabet.encodeToString(bytes))
                .distinct()
                .toList();
    }

    static String path(String account, String bucket, String name) {
        return "/v1/accounts/" + account + "/objects/" + bucket + "/items/"
                + Names.inPath(name).replace("%2F", "/");
    }

    /** Marks the object as deleted and removes its chunks, as clients do. */
    void delete(String account, StoredBucket bucket, Stored stored) {
        ObjectNode meta = stored.meta().deepCopy();
        meta.put("deleted", true);
        meta.put("size", 0);
        meta.put("chunks", 0);
        meta.put("digest", "");
        meta.put("mtime", clock.instant().toString());
        jetStream.publish(
                account,
                stored.subject(),
                Map.of("Nats-Rollup", "sub"),
                meta.toString().getBytes(StandardCharsets.UTF_8));
        stored.chunks(account, bucket).purge(jetStream);
    }

    /** Empty for a deleted object too. */
    private Optional<Stored> last(String account, StoredBucket bucket, String subject) {
        ObjectNode query = JsonNodeFactory.instance.objectNode().put("last_by_subj", subject);
        return jetStream
                .message(account, bucket.stream(), query)
                .flatMap(message -> parse(message.path("data").asText(""))
                        .filter(meta -> !meta.path("deleted").asBoolean())
                        .map(meta -> new Stored(subject, message.path("seq").asLong(), message.path("time"), meta)));
    }

    /** Empty for what no client would have written. */
    private Optional<ObjectNode> parse(String base64) {
        try {
            JsonNode meta = json.readTree(Base64.getDecoder().decode(base64));
            return meta instanceof ObjectNode object ? Optional.of(object) : Optional.empty();
        } catch (IOException | IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    static ObjectResource.ObjectItem view(Stored stored) {
        JsonNode meta = stored.meta();
        Map<String, String> metadata = new LinkedHashMap<>();
        meta.path("metadata")
                .properties()
                .forEach(entry -> metadata.put(entry.getKey(), entry.getValue().asText()));
        JsonNode link = meta.at("/options/link");
        return new ObjectResource.ObjectItem(
                meta.path("name").asText(),
                text(meta, "description"),
                meta.path("size").asLong(),
                meta.path("chunks").asLong(),
                text(meta, "digest"),
                Views.time(stored.time()),
                metadata,
                link.isObject()
                        ? new ObjectResource.ObjectLink(link.path("bucket").asText(), text(link, "name"))
                        : null);
    }

    private static String text(JsonNode node, String field) {
        String value = node.path(field).asText("");
        return value.isEmpty() ? null : value;
    }
}
