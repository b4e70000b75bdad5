package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.ManagedFields;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.ApiJson;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Changes of streams, those of buckets too, and what they would do. */
@ApplicationScoped
public class Streams {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    /** Fields the broker never changes; it says so less clearly. */
    private static final List<String> FIXED =
            List.of("name", "storage", "first_seq", "allow_msg_counter", "persist_mode");

    private final JetStream jetStream;
    private final StreamRecords records;
    private final StreamAccess access;
    private final Trash trash;
    private final StreamChecks checks;
    private final Placing placing;
    private final BrokerAudit audit;
    private final Event<StreamOpened> opened;
    private final Caller caller;
    private final Clock clock;
    private final Commands commands;

    Streams(
            JetStream jetStream,
            StreamRecords records,
            StreamAccess access,
            Trash trash,
            StreamChecks checks,
            Placing placing,
            BrokerAudit audit,
            Caller caller,
            Clock clock,
            Event<StreamOpened> opened,
            Commands commands) {
        this.jetStream = jetStream;
        this.records = records;
        this.access = access;
        this.trash = trash;
        this.checks = checks;
        this.placing = placing;
        this.audit = audit;
        this.caller = caller;
        this.clock = clock;
        this.opened = opened;
        this.commands = commands;
    }

    /**
     * A stream to make: its configuration as the broker takes it, and our own settings. `earlier` is when a run of the same call began
     * that may have made it.
     */
    public record NewStream(
            StreamKind kind,
            ObjectNode config,
            boolean deletionProtection,
            boolean replaceDeleted,
            Optional<Instant> earlier) {
        /** As it is when nobody has tried before. */
        public NewStream(StreamKind kind, ObjectNode config, boolean deletionProtection, boolean replaceDeleted) {
            this(kind, config, deletionProtection, replaceDeleted, Optional.empty());
        }

        public NewStream after(Optional<Instant> run) {
            return new NewStream(kind, config, deletionProtection, replaceDeleted, run);
        }

        String name() {
            return config.path("name").asText();
        }

        ObjectNode forBroker() {
            return MetadataFlag.DELETION_PROTECTION.set(config, deletionProtection);
        }
    }

    Found create(String account, StreamAccess.CreationContext context, NewStream wanted) {
        JetStream there = placing.forNew(context.regions(), wanted.config());
        toReplace(account, context, wanted).ifPresent(deleted -> {
            // The deleted stream is lost for good, so the broker must be willing to make the new one.
            RefusedSettings.ofStream(
                    wanted.kind(),
                    () -> checks.through(there)
                            .replace(account, wanted.forBroker(), jetStream.stream(account, wanted.name())));
            trash.purge(deleted);
        });
        JsonNode info = audit.around(
                account,
                wanted.kind().noun() + ".created",
                wanted.kind().path(account, wanted.name()),
                Map.of("config", shown(wanted.config())),
                () -> RefusedSettings.ofStream(
                        wanted.kind(),
                        () -> there.ensure(account, "STREAM.CREATE." + wanted.name(), wanted.forBroker())),
                (scope, made) -> {
                    if (context.record().isPresent()) {
                        trash.forget(account, wanted.name());
                    }
                    if (wanted.deletionProtection()) {
                        records.protect(scope, account, wanted.name(), true);
                    }
                });
        opened.fire(new StreamOpened(account, wanted.name(), true));
        return new Found(account, new StreamInfo(info), wanted.deletionProtection());
    }

    /** The stream as {@link #create} would make it, or the refusal that it would get. */
    Found tryCreate(String account, StreamAccess.CreationContext context, NewStream wanted) {
        StreamChecks there = checks.through(placing.forNew(context.regions(), wanted.config()));
        JsonNode config = RefusedSettings.ofStream(
                wanted.kind(),
                () -> toReplace(account, context, wanted).isPresent()
                        ? there.replace(account, wanted.forBroker(), jetStream.stream(account, wanted.name()))
                        : there.create(account, wanted.forBroker()));
        ObjectNode info = NODES.objectNode();
        info.set("config", config);
        info.put("created", clock.instant().toString());
        return new Found(account, new StreamInfo(info), wanted.deletionProtection());
    }

    /** Refuses a name that is taken, by a deleted stream too unless that is to be replaced. Returns the one to replace. */
    private Optional<StreamRecord> toReplace(String account, StreamAccess.CreationContext context, NewStream wanted) {
        StreamInfo there;
        try {
            there = jetStream.stream(account, wanted.name());
        } catch (ProblemException absent) {
            if (absent.code() == ErrorCode.NOT_FOUND) {
                return Optional.empty();
            }
            throw absent;
        }
        StreamRecord deleted =
                context.record().filter(one -> one.deleted(there)).orElse(null);
        if (deleted == null && Views.madeSince(there.created(), wanted.earlier())) {
            return Optional.empty();
        }
        if (deleted == null) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "The name is taken here. Choose another one.")
                    .at("name", "unique")
                    .param("err_code", 10058);
        }
        if (!wanted.replaceDeleted()) {
            throw ProblemException.of(
                            ErrorCode.ALREADY_EXISTS,
                            "The name belongs to a deleted one that can be restored until "
                                    + ApiJson.format(deleted.purgeAt()) + ". Choose another name, restore it with POST "
                                    + wanted.kind().path(account, wanted.name())
                                    + "/actions/restore, or create with replace_deleted=true to lose it for good.")
                    .at("name", "unique")
                    .param("recoverable", true)
                    .param("purge_at", ApiJson.format(deleted.purgeAt()));
        }
        return Optional.of(deleted);
    }

    /** The broker's configuration after a merge patch. `deletionProtection` null leaves it. */
    ObjectNode edited(Found current, ObjectNode patch, Boolean deletionProtection) {
        JsonNode before = current.info().config();
        ObjectNode config =
                MetadataFlag.SINGLE_REPLICA.set(merged(before, patch), MetadataFlag.SINGLE_REPLICA.isSet(before));
        // A restore of the database can bring back a stream that the broker still hides from clients.
        config = MetadataFlag.DELETED.set(config, false);
        JsonNode replicas = patch.path("num_replicas");
        if (!replicas.isMissingNode() && !ConfigCodec.same(replicas, before.get("num_replicas"))) {
            config = access.creationContext(current.account(), current.name())
                    .replicas()
                    .apply(config, replicas);
        }
        return MetadataFlag.DELETION_PROTECTION.set(
                config, deletionProtection == null ? current.deletionProtection() : deletionProtection);
    }

    /** Stores a configuration that {@link #edited} gave. */
    Found update(Found current, StreamKind kind, ObjectNode config) {
        boolean protection = MetadataFlag.DELETION_PROTECTION.isSet(config);
        boolean same = config.equals(current.info().config());
        if (same && protection == current.deletionProtection()) {
            return current;
        }
        String account = current.account();
        String name = current.name();
        boolean promotion = isPromotion(current.info().config(), config);
        Supplier<JsonNode> update = () -> audit.around(
                account,
                kind.noun() + (promotion ? ".promoted" : ".updated"),
                kind.path(account, name),
                Map.of("changes", changes(current, config), "deletion_protection", protection),
                () -> same
                        ? current.info().json()
                        : RefusedSettings.ofStream(
                                kind,
                                () -> jetStream.of(current.info()).ensure(account, "STREAM.UPDATE." + name, config)),
                (scope, updated) -> {
                    if (protection != current.deletionProtection()) {
                        records.protect(scope, account, name, protection);
                    }
                });
        JsonNode info = promotion ? StreamOpened.aroundPromotion(opened, account, name, update) : update.get();
        return new Found(account, new StreamInfo(info), protection);
    }

    /** The stream as {@link #update} would leave it, or the refusal that it would get. */
    Found tryUpdate(Found current, StreamKind kind, ObjectNode config) {
        if (config.equals(current.info().config())) {
            return new Found(current.account(), current.info(), false);
        }
        ObjectNode info = current.info().json().deepCopy();
        info.set(
                "config",
                RefusedSettings.ofStream(
                        kind, () -> checks.through(jetStream.of(current.info())).update(current.account(), config)));
        return new Found(current.account(), new StreamInfo(info), false);
    }

    static JsonNode changes(Found before, JsonNode after) {
        return Views.changes(shown(before.info().config()), shown(after));
    }

    static ObjectNode shown(JsonNode config) {
        return Views.streamConfig(config);
    }

    /**
     * Deletes a living stream, or with `permanent` one that is deleted already.
     *
     * @param plan answers a dry run from the broker's info and the time until which a restore is possible, or null
     */
    Change<Void> deletion(
            String account,
            String stream,
            String region,
            StreamKind kind,
            String ifMatch,
            boolean permanent,
            BiFunction<StreamInfo, Instant, ?> plan) {
        Found current;
        try {
            current = access.findIn(account, stream, region);
        } catch (ProblemException gone) {
            if (!permanent || gone.code() != ErrorCode.DELETED_RECOVERABLE) {
                throw gone;
            }
            StreamRecord deleted = access.deleted(account, stream);
            return commands.action(() -> purge(deleted))
                    .plan(() -> plan.apply(jetStream.stream(account, stream), null));
        }
        Etags.require(ifMatch, current.etag());
        return commands.action(() -> delete(current, kind, permanent))
                .plan(() -> plan.apply(current.info(), restorableUntil(current, permanent)));
    }

    /** Until when a deletion now could be taken back; null when it would be final. */
    private Instant restorableUntil(Found current, boolean permanent) {
        if (current.deletionProtection()) {
            throw ProblemException.of(
                    ErrorCode.DELETION_PROTECTED, "It is protected from deletion. Turn off deletion protection first.");
        }
        boolean empty = current.info().messages() == 0 && (permanent || !consumersHoldJobs(current));
        if (!permanent && !empty && !current.info().namesakes().isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "A deleted stream keeps its name, so the conflict would stay. Copy what you need, then delete it with permanent=true.");
        }
        return permanent || empty ? null : trash.purgeAt();
    }

    /** Redriven jobs lie in their consumer, so a stream without messages can have some. */
    private boolean consumersHoldJobs(Found empty) {
        StreamInfo info = empty.info();
        return info.consumerCount() > 0
                && jetStream.of(info).consumers(empty.account(), empty.name()).stream()
                        .anyMatch(consumer -> consumer.unprocessed() > 0);
    }

    /** For a while only, unless there is nothing in it or `permanent` says so. */
    private void delete(Found current, StreamKind kind, boolean permanent) {
        Instant purgeAt = restorableUntil(current, permanent);
        String account = current.account();
        String name = current.name();
        Map<String, Object> details = Map.of("affected", affected(current.info()), "permanent", purgeAt == null);
        if (purgeAt == null) {
            audit.around(
                    account,
                    kind.noun() + ".deleted",
                    kind.path(account, name),
                    details,
                    () -> jetStream.of(current.info()).delete(account, "STREAM.DELETE." + name),
                    (scope, answer) -> records.forget(account, name));
            trash.announceRemoval(account, name);
            return;
        }
        ObjectNode saved = trash.save(account, current.info());
        caller.onResource(account, scope -> {
            trash.note(scope, account, current.info(), saved, purgeAt);
            return null;
        });
        try {
            audit.around(
                    account,
                    kind.noun() + ".deleted",
                    kind.path(account, name),
                    details,
                    () -> trash.close(account, saved));
        } catch (ProblemException refused) {
            // A stream that may be closed needs its record, which has the settings for a restore.
            if (trash.isKnownOpen(account, name)) {
                caller.onResource(account, scope -> {
                    trash.forget(account, name);
                    return null;
                });
            }
            throw refused;
        }
    }

    /** What is deleted already, for good. */
    private void purge(StreamRecord record) {
        StreamKind kind = StreamKind.of(record.name());
        audit.around(
                record.account(),
                kind.noun() + ".purged",
                kind.path(record.account(), record.name()),
                Map.of("messages", record.messages()),
                () -> {
                    trash.purge(record);
                    return NODES.objectNode();
                },
                (scope, answer) -> trash.forget(record.account(), record.name()));
    }

    /** Restores a deleted stream. A dry run asks the broker whether it would take the saved configuration. */
    Change<ObjectNode> restoration(String account, String stream, Function<Found, ObjectNode> view) {
        return commands.resumable(earlier -> view.apply(restoreAgain(account, stream, earlier)))
                .plan(() -> {
                    checks.update(account, trash.savedConfig(access.deleted(account, stream)));
                    return DryRun.action(Map.of());
                });
    }

    /** A restore that an earlier run of the same call may have ended already. */
    private Found restoreAgain(String account, String stream, Optional<Instant> earlier) {
        try {
            return restore(access.deleted(account, stream));
        } catch (ProblemException refused) {
            if (refused.code() == ErrorCode.STATE_CONFLICT && earlier.isPresent()) {
                return access.find(account, stream);
            }
            throw refused;
        }
    }

    private Found restore(StreamRecord record) {
        StreamKind kind = StreamKind.of(record.name());
        JsonNode info = audit.around(
                record.account(),
                kind.noun() + ".restored",
                kind.path(record.account(), record.name()),
                Map.of(),
                () -> open(record),
                (scope, answer) -> trash.forget(record.account(), record.name()));
        opened.fire(new StreamOpened(record.account(), record.name(), true));
        return new Found(record.account(), new StreamInfo(info), false);
    }

    private JsonNode open(StreamRecord record) {
        try {
            return trash.open(record);
        } catch (ProblemException refused) {
            if (refused.code() == ErrorCode.SUBJECT_OVERLAP) {
                checks.nameSuccessors(record.account(), trash.savedConfig(record));
            }
            throw refused;
        }
    }

    static ObjectNode affected(StreamInfo info) {
        ObjectNode out = NODES.objectNode();
        out.put("messages", info.messagesText());
        out.put("bytes", info.bytes());
        out.put("consumers", info.consumerCount());
        return out;
    }

    private static ObjectNode merged(JsonNode config, ObjectNode patch) {
        for (String field : FIXED) {
            if (patch.has(field) && !ConfigCodec.same(patch.get(field), config.get(field))) {
                throw ProblemException.invalidField(
                        ErrorCode.IMMUTABLE_FIELD, field, "immutable", "it cannot be changed after creation");
            }
        }
        ObjectNode merged = ManagedFields.keep(config, ArchiveSetting.merge(config, patch));
        if (isPromotion(config, merged) && !patch.has("mirror_direct")) {
            merged.remove("mirror_direct");
        }
        return merged;
    }

    private static boolean isPromotion(JsonNode before, JsonNode after) {
        return before.hasNonNull("mirror") && !after.hasNonNull("mirror");
    }
}
