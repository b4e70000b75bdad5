package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/**
 * Keeps deleted streams until they are purged. Such a stream stays in the broker under its name, which hides it from clients. It gives
 * up its subjects and its age limit, its mirror, sources and schedules are suspended, and its consumers are paused. A restore undoes all
 * of that.
 */
@ApplicationScoped
public class Trash implements DueHandler {
    static final String KIND = "stream.purge";
    private static final Logger LOG = Logger.getLogger(Trash.class);
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** The broker neither copies into a stream with this metadata key nor fires its schedules. */
    private static final String SUSPENDED = "penstock.suspended";

    private static final String CLOSED_PREFIX = "$PENSTOCK.deleted.";

    /** Consumers of a deleted stream are paused until long after its purge. */
    private static final Duration PAUSE = Duration.ofDays(3650);

    private final Tenancy tenancy;
    private final StreamRecords records;
    private final JetStream jetStream;
    private final DueTasks due;
    private final Event<StreamRemoved> removed;
    private final ObjectMapper json;
    private final Clock clock;
    private final Duration window;

    Trash(
            Tenancy tenancy,
            StreamRecords records,
            JetStream jetStream,
            DueTasks due,
            Event<StreamRemoved> removed,
            ObjectMapper json,
            Clock clock,
            @ConfigProperty(name = "penstock.restore-window", defaultValue = "168h") Duration window) {
        this.tenancy = tenancy;
        this.records = records;
        this.jetStream = jetStream;
        this.due = due;
        this.removed = removed;
        this.json = json;
        this.clock = clock;
        this.window = window;
    }

    /** When a stream deleted now is purged. */
    Instant purgeAt() {
        return clock.instant().plus(window);
    }

    /** What a restore needs. It is noted before anything is changed, so that nothing can get lost between. */
    ObjectNode save(String account, StreamInfo info) {
        ObjectNode saved = NODES.objectNode();
        saved.set("config", info.config());
        ObjectNode paused = saved.putObject("consumers");
        for (ConsumerInfo consumer : delivering(account, info.name())) {
            paused.put(consumer.name(), consumer.pauseUntil().asText(""));
        }
        return saved;
    }

    /** Closes the stream in the broker. */
    JsonNode close(String account, JsonNode saved) {
        JsonNode config = saved.path("config");
        String name = config.path("name").asText();
        JsonNode info = jetStream.call(account, "STREAM.UPDATE." + name, closed(config));
        String until = clock.instant().plus(PAUSE).toString();
        saved.path("consumers").fieldNames().forEachRemaining(consumer -> pause(account, name, consumer, until));
        return info;
    }

    static ObjectNode closed(JsonNode config) {
        ObjectNode out = MetadataFlag.DELETED.set(config, true);
        out.withObjectProperty("metadata").put(SUSPENDED, "true");
        if (!config.hasNonNull("mirror")) {
            out.putArray("subjects").add(CLOSED_PREFIX + config.path("name").asText());
        }
        out.remove("mirror_direct");
        out.remove("republish");
        out.put("max_age", 0);
        return out;
    }

    /** After a failed {@link #close}: whether the broker says that the stream is unchanged. */
    boolean isKnownOpen(String account, String name) {
        try {
            return !isClosed(jetStream.stream(account, name));
        } catch (ProblemException unknown) {
            return unknown.code() == ErrorCode.NOT_FOUND;
        }
    }

    private static boolean isClosed(StreamInfo info) {
        if (MetadataFlag.DELETED.isSet(info.config())) {
            return true;
        }
        // Streams that a release before 0.6.0 deleted have no flag.
        return (info.isMirror() || info.isSealed())
                ? MetadataFlag.DELETION_PROTECTION.isSet(info.config())
                : info.subjects().equals(List.of(CLOSED_PREFIX + info.name()));
    }

    /** In the transaction of the event. */
    void note(Scope scope, String account, StreamInfo info, ObjectNode saved, Instant purgeAt) {
        String name = info.name();
        records.delete(
                scope,
                new StreamRecord(
                        account,
                        name,
                        info.created().asText(),
                        false,
                        saved.toString(),
                        info.messages(),
                        info.bytes(),
                        clock.instant(),
                        purgeAt));
        due.add(scope, KIND, account + "/" + name, account, purgeAt);
    }

    /** Opens the stream again; the broker refuses when another one keeps its subjects by now. */
    JsonNode open(StreamRecord record) {
        JsonNode saved = saved(record);
        JsonNode info = jetStream.call(record.account(), "STREAM.UPDATE." + record.name(), saved.path("config"));
        for (ConsumerInfo consumer : jetStream.consumers(record.account(), record.name())) {
            JsonNode before = saved.path("consumers").path(consumer.name());
            // The stream may have been superseded since its consumers were paused.
            if (delivers(consumer) || !before.isMissingNode()) {
                pause(record.account(), record.name(), consumer.name(), before.asText(""));
            }
        }
        return info;
    }

    JsonNode savedConfig(StreamRecord record) {
        return saved(record).path("config");
    }

    /** In the transaction of the event. */
    void forget(String account, String name) {
        records.forget(account, name);
        due.remove(KIND, account + "/" + name);
    }

    /** Forgets a deleted stream that a client has deleted for good. If the broker cannot be asked, the purge does it. */
    void forgetIfGone(String org, String account, String name) {
        Optional<StreamRecord> record =
                tenancy.runAs(org, _ -> records.find(account, name)).filter(one -> one.deletedAt() != null);
        try {
            if (record.isPresent() && inBroker(record.get()).isEmpty()) {
                forget(org, record.get());
            }
        } catch (ProblemException failed) {
            LOG.warnf("cannot check whether deleted stream %s of %s is gone: %s", name, account, failed.toString());
        }
    }

    private void forget(String org, StreamRecord record) {
        tenancy.runAs(org, _ -> {
            records.forgetDeleted(record);
            return null;
        });
    }

    /** Empty when the stream was removed, or another one has taken its name. */
    private Optional<StreamInfo> inBroker(StreamRecord record) {
        return JetStream.ifThere(() -> jetStream.stream(record.account(), record.name()))
                .filter(record::deleted);
    }

    private List<ConsumerInfo> delivering(String account, String stream) {
        return jetStream.consumers(account, stream).stream()
                .filter(Trash::delivers)
                .toList();
    }

    private static boolean delivers(ConsumerInfo consumer) {
        return !consumer.json().path("standby").asBoolean();
    }

    private void pause(String account, String stream, String consumer, String until) {
        ObjectNode body = NODES.objectNode();
        if (!until.isEmpty()) {
            body.put("pause_until", until);
        }
        // The consumer of a mirror or of a client may have gone since it was listed.
        var _ = JetStream.ifThere(() -> jetStream.call(account, "CONSUMER.PAUSE." + stream + "." + consumer, body));
    }

    private JsonNode saved(StreamRecord record) {
        try {
            return json.readTree(record.saved());
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("what a deleted stream had cannot be read", damaged);
        }
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public boolean removesData() {
        return true;
    }

    @Override
    public void run(DueTasks.Task task) {
        String account = task.accountId();
        String name = task.ref().substring(account.length() + 1);
        Optional<StreamRecord> record = tenancy.runAs(task.orgId(), scope -> records.find(account, name));
        boolean over = record.isPresent()
                && record.get().purgeAt() != null
                && !record.get().purgeAt().isAfter(clock.instant());
        if (!over) {
            return;
        }
        Optional<StreamInfo> info = inBroker(record.get());
        if (info.isPresent() && isClosed(info.get())) {
            remove(record.get());
        } else if (info.isPresent()) {
            // The deletion never reached the broker, or an application reopened the stream on a node of 0.5.
            LOG.warnf("deleted stream %s of %s is open in the broker, and is kept", name, account);
        }
        forget(task.orgId(), record.get());
    }

    /** Removes the stream from the broker, unless it was removed or another one has taken its name. */
    void purge(StreamRecord record) {
        inBroker(record).ifPresent(_ -> remove(record));
    }

    private void remove(StreamRecord record) {
        var _ = JetStream.ifThere(() -> jetStream.call(record.account(), "STREAM.DELETE." + record.name(), null));
        announceRemoval(record.account(), record.name());
    }

    /** Call it outside a transaction, also for a stream that never was in the trash. */
    void announceRemoval(String account, String name) {
        removed.fire(new StreamRemoved(account, name));
    }
}
