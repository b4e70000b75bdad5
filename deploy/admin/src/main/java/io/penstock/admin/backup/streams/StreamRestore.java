package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.AccountGoneException;
import io.penstock.admin.backup.service.Installation.Region;
import io.penstock.admin.backup.work.Workers;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import io.penstock.admin.support.Pause;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.protocol.text.StreamBirth;
import io.penstock.support.snapshot.RestorePause;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Sends a backup's streams to the nodes. A stream that exists is never overwritten, so a restore can be repeated. */
public final class StreamRestore {
    private static final int CHUNK_BYTES = 512 << 10;
    private static final Duration CLUSTER_POLL = Duration.ofSeconds(5);

    /** A node verifies the archive, loads it and copies it to the replicas before it answers the last request. */
    private static final long LOADED_BYTES_PER_SECOND = 1 << 20;

    private final Nodes nodes;
    private final Backup backup;
    private final Workers workers;
    private final Map<String, List<StreamCopy>> byAccount = new LinkedHashMap<>();
    private final Map<StreamCopy, String> created = new ConcurrentHashMap<>();
    private final Queue<String> failed = new ConcurrentLinkedQueue<>();

    /** The streams whose archives this run has begun to send. */
    private final Set<StreamCopy> sent = ConcurrentHashMap.newKeySet();

    /** The streams that wait under a {@link RestorePause}. */
    private final Set<StreamCopy> paused = ConcurrentHashMap.newKeySet();

    private interface Step {
        void run(Link link, StreamCopy stream, String name) throws IOException;
    }

    public StreamRestore(Nodes nodes, Backup backup, List<StreamCopy> streams, Workers workers) {
        this.nodes = nodes;
        this.backup = backup;
        this.workers = workers;
        // A promoted mirror must get its subjects before the stream that it superseded asks for them.
        streams.stream()
                .sorted(Comparator.comparing(StreamCopy::superseded))
                .forEach(stream -> byAccount
                        .computeIfAbsent(stream.account(), _ -> new ArrayList<>())
                        .add(stream));
    }

    /**
     * Waits until JetStream answers in each region that has streams. A node takes connections at once, but a new cluster
     * forms only when all its nodes run. After the limit, the next steps report what is missing.
     */
    public void awaitClusters(Duration limit) {
        workers.progress().phase("Waiting until the nodes have formed their cluster");
        long deadline = System.nanoTime() + limit.toNanos();
        nodes.regions().forEach(region -> awaitCluster(region, deadline));
    }

    /** Takes the accounts in turn, because the nodes may refuse one of them. */
    private void awaitCluster(Region region, long deadline) {
        Queue<String> accounts = new ArrayDeque<>(byAccount.keySet());
        accounts.removeIf(account ->
                byAccount.get(account).stream().map(StreamCopy::region).noneMatch(region.name()::equals));
        while (!accounts.isEmpty() && System.nanoTime() - deadline < 0) {
            String account = accounts.remove();
            try (Link link = nodes.link(account, region)) {
                link.api("STREAM.NAMES", Json.object());
                return;
            } catch (AccountGoneException _) {
                // It was deleted before the databases were dumped.
            } catch (IOException e) {
                workers.progress().say("  " + region.name() + " is not ready: " + AdminException.reason(e));
                accounts.add(account);
                Pause.of(CLUSTER_POLL);
            }
        }
    }

    /** The backup's streams that the nodes have already, apart from newer MQTT streams. */
    public List<String> existing(NewerMqttStreams newer) throws IOException {
        Queue<String> found = new ConcurrentLinkedQueue<>();
        each("Checking that the nodes are empty", (link, stream, name) -> {
            try {
                if (!newer.displace(stream)
                        && link.retrying(() -> link.info(name)).isPresent()) {
                    found.add(describe(stream));
                }
            } catch (BrokerException e) {
                throw new BrokerException(describe(stream) + " cannot be looked up: " + e.getMessage(), e);
            }
        });
        return List.copyOf(found);
    }

    /** @param survivors whether the nodes may have streams that no restore made */
    public void restore(boolean survivors) throws IOException {
        each("Restoring streams", (link, stream, name) -> {
            try {
                JsonNode info = link.retrying(() -> restore(link, stream, name, survivors));
                created.put(stream, info.path("created").asText());
                if (RestorePause.isPaused(info.path("config"))) {
                    paused.add(stream);
                }
                if (!name.equals(stream.name())) {
                    warn(stream, "is restored as " + name + ", because another region had a stream of its name");
                }
            } catch (BrokerException e) {
                failed.add(describe(stream) + ": " + e.getMessage());
            }
        });
    }

    /** Starts the schedules, mirrors and sources of streams that republish. Call it once no further stream will be restored. */
    public void resume() throws IOException {
        if (paused.isEmpty()) {
            return;
        }
        each("Starting streams that republish", (link, stream, name) -> {
            if (paused.contains(stream)) {
                link.retrying(() -> {
                    JsonNode info = link.api("STREAM.INFO." + name, Json.object());
                    return link.api("STREAM.UPDATE." + name, RestorePause.resumed(StreamPart.configOf(info)));
                });
            }
        });
    }

    /** The creation time that each restored stream has now. */
    public Map<StreamCopy, String> creationTimes() {
        return Map.copyOf(created);
    }

    /** The streams that the nodes refused, and why. */
    public List<String> failed() {
        return List.copyOf(failed);
    }

    private void each(String phase, Step step) throws IOException {
        workers.each(phase, byAccount.keySet(), account -> {
            Map<String, Link> links = new HashMap<>();
            try {
                for (Region region : nodes.regions()) {
                    links.put(region.name(), nodes.link(account, region));
                }
                Set<String> names = new HashSet<>();
                for (StreamCopy stream : byAccount.get(account)) {
                    // Regions that were cut off from each other may each have made a stream of one name.
                    boolean keepsName = names.add(stream.name()) || MqttStreams.isMqtt(stream.name());
                    String name = keepsName ? stream.name() : stream.name() + "_" + stream.region();
                    step.run(links.get(stream.region()), stream, name);
                }
            } catch (AccountGoneException _) {
                // It was deleted before the databases were dumped.
            } finally {
                links.values().forEach(Link::close);
            }
        });
    }

    private JsonNode restore(Link link, StreamCopy stream, String name, boolean survivors) throws IOException {
        Optional<JsonNode> existing = link.info(name);
        try (InputStream in = backup.read(stream.part())) {
            StreamPart start = StreamPart.readFrom(in);
            ObjectNode config = stream.changedConfig() == null
                    ? start.config()
                    : stream.changedConfig().deepCopy();
            config.put("name", name);
            if (existing.isPresent()) {
                boolean original = existing.get().path("created").asText().equals(stream.created());
                boolean restored = sent.contains(stream) || !(survivors || original);
                if (MqttStreams.isMqtt(name) && !original && !sent.contains(stream)) {
                    warn(stream, "exists and is kept. Unless an earlier run restored it, it lacks the backup's data");
                }
                if (lacksReplicas(existing.get(), config)) {
                    if (restored) {
                        addReplicas(link, existing.get(), config);
                    } else {
                        warn(stream, "keeps its one replica; the backup had " + config.path("num_replicas"));
                    }
                }
                return existing.get();
            }
            sent.add(stream);
            keepBirth(config, stream);
            RestorePause.apply(config);
            String subject = begin(link, stream, config, start.state());
            int chunkBytes = (int) Math.min(CHUNK_BYTES, link.connection().getMaxPayload());
            for (byte[] chunk = in.readNBytes(chunkBytes); chunk.length > 0; chunk = in.readNBytes(chunkBytes)) {
                link.ask(subject, chunk, Link.ANSWER);
            }
            long bytes =
                    Math.max(start.state().path("bytes").asLong(), stream.part().bytes());
            link.ask(subject, new byte[0], Duration.ofSeconds(60 + bytes / LOADED_BYTES_PER_SECOND));
        }
        return link.info(name).orElseThrow(() -> new BrokerException("the stream is gone after its restore"));
    }

    /** The restored stream gets a new creation time, and its shares know it by its birth. */
    private static void keepBirth(ObjectNode config, StreamCopy stream) {
        if (MqttStreams.isMqtt(stream.name())
                || Objects.toString(stream.created(), "").isEmpty()) {
            return;
        }
        ObjectNode metadata = config.withObjectProperty("metadata");
        Map<String, String> notes = new HashMap<>();
        metadata.properties()
                .forEach(note -> notes.put(note.getKey(), note.getValue().asText()));
        metadata.put(StreamBirth.KEY, StreamBirth.of(notes, GoTime.nanos(Instant.parse(stream.created()))));
    }

    /** Answers the subject for the chunks. */
    private String begin(Link link, StreamCopy stream, ObjectNode config, JsonNode state) throws IOException {
        String name = config.path("name").asText();
        ObjectNode request = Json.object().setAll(Map.of("config", config, "state", state));
        try {
            return link.api("STREAM.RESTORE." + name, request)
                    .path("deliver_subject")
                    .asText();
        } catch (BrokerException e) {
            if (e.code() != BrokerException.SUBJECTS_TAKEN) {
                throw e;
            }
            String unused = "$PENSTOCK.restored." + name;
            warn(stream, "gets the subject " + unused + ", because another stream has " + config.path("subjects"));
            config.remove(List.of("subject_transform", "republish"));
            config.putArray("subjects").add(unused);
            return link.api("STREAM.RESTORE." + name, request)
                    .path("deliver_subject")
                    .asText();
        }
    }

    private static boolean lacksReplicas(JsonNode info, ObjectNode wanted) {
        return info.at("/config/num_replicas").asInt() <= 1
                && wanted.path("num_replicas").asInt() > 1;
    }

    /** A cluster restores a stream with one replica and then adds the others. A failure in between leaves one. */
    private static void addReplicas(Link link, JsonNode info, ObjectNode wanted) throws IOException {
        ObjectNode config = StreamPart.configOf(info);
        config.set("num_replicas", wanted.get("num_replicas"));
        config.set("placement", wanted.get("placement"));
        link.api("STREAM.UPDATE." + config.path("name").asText(), config);
    }

    private void warn(StreamCopy stream, String what) {
        workers.progress().warn(describe(stream) + " " + what);
    }

    private static String describe(StreamCopy stream) {
        return "stream " + stream.name() + " of account " + stream.account();
    }
}
