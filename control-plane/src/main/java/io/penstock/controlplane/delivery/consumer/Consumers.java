package io.penstock.controlplane.delivery.consumer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.Configs;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.ConsumerMetadata;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.ManagedFields;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.streams.stream.RefusedSettings;
import io.penstock.controlplane.streams.stream.Removals;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Changes of consumers and what they would do. */
@ApplicationScoped
public class Consumers {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final List<String> FIXED = List.of(
            "deliver_policy",
            "opt_start_seq",
            "ack_policy",
            "replay_policy",
            "flow_control",
            "idle_heartbeat",
            "max_waiting",
            "mem_storage");
    private static final List<String> NAMES = List.of("name", "durable_name");

    private final JetStream jetStream;
    private final StreamAccess access;
    private final BrokerAudit audit;
    private final Removals removals;
    private final AccountAccess accounts;
    private final ConnectorRows connectors;
    private final Clock clock;

    Consumers(
            JetStream jetStream,
            StreamAccess access,
            BrokerAudit audit,
            Removals removals,
            AccountAccess accounts,
            ConnectorRows connectors,
            Clock clock) {
        this.jetStream = jetStream;
        this.access = access;
        this.audit = audit;
        this.removals = removals;
        this.accounts = accounts;
        this.connectors = connectors;
        this.clock = clock;
    }

    /** The broker's info on a consumer of a living stream. */
    public ConsumerInfo find(String account, String stream, String consumer) {
        access.require(account, stream);
        return jetStream.consumer(account, stream, StreamAccess.checked(consumer));
    }

    /** Refuses a change of a connector's consumer. A copy in a restored stream belongs to no connector. */
    void requireNoConnector(String account, ConsumerInfo consumer) {
        consumer.connectorId()
                .filter(id ->
                        accounts.require(account, (scope, _) -> connectors.uses(scope, account, id, consumer.stream())))
                .ifPresent(id -> {
                    throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "This consumer belongs to the connector " + id
                                    + ". Change, pause, reset or delete the connector instead.");
                });
    }

    /** A body's fields in the broker's units. */
    static ObjectNode fields(ObjectNode body) {
        ConsumerMetadata.refuseIn(body);
        return Configs.CONSUMER.toBroker(body);
    }

    /** Checks the body and fills in what the API promises: explicit acks, from the first message, durable unless it may idle away. */
    static ObjectNode wanted(ObjectNode body) {
        if (body.has("durable_name")) {
            throw ProblemException.invalidField(
                    ErrorCode.UNKNOWN_FIELD,
                    "durable_name",
                    "known",
                    "a consumer is durable unless inactive_threshold is set");
        }
        ObjectNode set = ConfigCodec.merge(NODES.objectNode(), fields(body));
        ObjectNode given = Configs.CONSUMER_MANAGED.apply(ConsumerMetadata.asMetadata(set), set);
        JsonNode name = given.path("name");
        if (!name.isTextual() || !Names.isBrokerName(name.asText())) {
            throw ProblemException.invalid("name", "pattern", Names.BROKER_RULE);
        }
        ObjectNode out = withDefaults(given);
        if (!given.has("inactive_threshold")) {
            out.put("durable_name", name.asText());
        }
        return out;
    }

    private static ObjectNode withDefaults(ObjectNode config) {
        ObjectNode out = NODES.objectNode();
        out.put("deliver_policy", "all");
        out.put("ack_policy", "explicit");
        out.put("replay_policy", "instant");
        return out.setAll(config);
    }

    /** `earlier` is when a run of the same call began that may have made it. */
    ObjectNode create(String account, String stream, ObjectNode config, Optional<Instant> earlier) {
        requireFree(account, stream, config.path("name").asText(), earlier);
        ConsumerInfo info = change(account, stream, config, "create", Map.of("config", Views.consumerConfig(config)));
        return Views.consumer(account, info);
    }

    ObjectNode tryCreate(String account, String stream, ObjectNode config) {
        jetStream.stream(account, stream);
        requireFree(account, stream, config.path("name").asText(), Optional.empty());
        ObjectNode info = NODES.objectNode();
        info.put("stream_name", stream);
        info.set("name", config.path("name"));
        info.set("config", check(account, stream, config, "create"));
        info.put("created", clock.instant().toString());
        return dryRun(account, new ConsumerInfo(info), NODES.objectNode(), config);
    }

    public ObjectNode update(String account, ConsumerInfo current, ObjectNode patch) {
        return update(account, current, patch, /* replace= */ false);
    }

    /**
     * The broker heeds `pause_until` in its own call only, so a change of it takes two.
     *
     * @param replace whether the broker may replace the consumer to change a fixed field
     */
    ObjectNode update(String account, ConsumerInfo current, ObjectNode patch, boolean replace) {
        requireNoConnector(account, current);
        String stream = current.stream();
        String name = current.name();
        ObjectNode rest = patch.deepCopy();
        JsonNode until = rest.remove("pause_until");
        ConsumerInfo info = current;
        if (!rest.isEmpty()) {
            ObjectNode config = merged(current, rest, replace);
            Map<String, ?> details = Map.of("changes", changes(current.config(), config));
            info = change(account, stream, config, replace ? "replace" : "update", details);
        }
        if (until == null || until.equals(current.pauseUntil())) {
            return Views.consumer(account, info);
        }
        return act(account, stream, name, new Action.Pause(until.isNull() ? null : Instant.parse(until.asText())));
    }

    /** What is done to a consumer beside its configuration. */
    sealed interface Action {
        /** Delivers nothing until then; null lets it go on. */
        record Pause(Instant until) implements Action {}

        /** Goes on at the sequence; null at the first message that is not acknowledged. */
        record Reset(String seq) implements Action {}

        /** Takes the pin from the client that holds it. */
        record Unpin(String group) implements Action {}
    }

    ObjectNode act(String account, String stream, String consumer, Action action) {
        ObjectNode body = NODES.objectNode();
        String api;
        String event;
        switch (action) {
            case Action.Pause(Instant until) -> {
                api = "PAUSE";
                event = until == null ? "consumer.resumed" : "consumer.paused";
                if (until != null) {
                    body.put("pause_until", until.toString());
                }
            }
            case Action.Reset(String seq) -> {
                api = "RESET";
                event = "consumer.reset";
                if (seq != null) {
                    body.put("seq", new BigInteger(seq));
                }
            }
            case Action.Unpin(String group) -> {
                api = "UNPIN";
                event = "consumer.unpinned";
                body.put("group", group);
            }
        }
        audit.around(
                account,
                event,
                path(account, stream, consumer),
                Map.of("request", body),
                () -> jetStream.call(account, "CONSUMER." + api + "." + stream + "." + consumer, body));
        return Views.consumer(account, jetStream.consumer(account, stream, consumer));
    }

    public ObjectNode tryUpdate(String account, ConsumerInfo current, ObjectNode patch) {
        return tryUpdate(account, current, patch, /* replace= */ false);
    }

    ObjectNode tryUpdate(String account, ConsumerInfo current, ObjectNode patch, boolean replace) {
        requireNoConnector(account, current);
        ObjectNode config =
                check(account, current.stream(), merged(current, patch, replace), replace ? "replace" : "update");
        if (patch.hasNonNull("pause_until")) {
            config.set("pause_until", patch.get("pause_until"));
        } else if (patch.has("pause_until")) {
            config.remove("pause_until");
        }
        ConsumerInfo next =
                new ConsumerInfo(current.json().<ObjectNode>deepCopy().set("config", config));
        return dryRun(account, next, current.config(), config)
                .set("impact", removals.ofConsumerUpdate(account, current, next));
    }

    ObjectNode tryDelete(String account, ConsumerInfo current) {
        ObjectNode out = NODES.objectNode();
        out.set("affected", affected(current));
        return out.set("impact", removals.ofConsumerDeletion(account, current));
    }

    /** Refuses, for a dry run, an action that the broker would refuse. */
    void tryAction(ConsumerInfo current, Action action) {
        JsonNode config = current.config();
        if (action instanceof Action.Unpin(String group)
                && config.path("priority_groups")
                        .valueStream()
                        .noneMatch(one -> one.asText().equals(group))) {
            throw ProblemException.of(
                    ErrorCode.BROKER_REJECTED, "The broker would refuse: the consumer has no such priority group.");
        }
    }

    void delete(String account, String stream, String consumer, ConsumerInfo current) {
        audit.around(
                account,
                "consumer.deleted",
                path(account, stream, consumer),
                Map.of("affected", affected(current)),
                () -> jetStream.delete(account, "CONSUMER.DELETE." + stream + "." + consumer));
    }

    static ObjectNode affected(ConsumerInfo info) {
        ObjectNode out = NODES.objectNode();
        out.put("num_pending", info.numPendingText());
        out.put("num_ack_pending", info.numAckPending());
        out.put("num_waiting", info.numWaiting());
        return out;
    }

    /** The configuration that the broker would store, or its refusal. */
    private ObjectNode check(String account, String stream, ObjectNode config, String action) {
        String api = "CONSUMER." + stream + "." + config.path("name").asText();
        return RefusedSettings.ofConsumer(() -> jetStream.check(account, api, request(stream, config, action)))
                .deepCopy();
    }

    private static ObjectNode request(String stream, ObjectNode config, String action) {
        ObjectNode body = NODES.objectNode();
        body.put("stream_name", stream);
        body.set("config", config);
        return body.put("action", action);
    }

    private ConsumerInfo change(
            String account, String stream, ObjectNode config, String action, Map<String, ?> details) {
        String name = config.path("name").asText();
        String api = "CONSUMER.CREATE." + stream + "." + name;
        return new ConsumerInfo(audit.around(
                account,
                action.equals("create") ? "consumer.created" : "consumer.updated",
                path(account, stream, name),
                details,
                () -> RefusedSettings.ofConsumer(
                        () -> jetStream.ensure(account, api, request(stream, config, action)))));
    }

    private void requireFree(String account, String stream, String name, Optional<Instant> earlier) {
        try {
            if (Views.madeSince(jetStream.consumer(account, stream, name).created(), earlier)) {
                return;
            }
        } catch (ProblemException absent) {
            if (absent.code() == ErrorCode.NOT_FOUND) {
                return;
            }
            throw absent;
        }
        throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "A consumer of this name exists. Choose another name.")
                .at("name", "unique")
                .param("err_code", 10148);
    }

    private static void requireSame(List<String> fields, JsonNode config, ObjectNode patch, String remedy) {
        for (String field : fields) {
            if (patch.has(field) && !ConfigCodec.same(patch.get(field), config.get(field))) {
                throw ProblemException.invalidField(
                        ErrorCode.IMMUTABLE_FIELD, field, "immutable", "it cannot be changed after creation" + remedy);
            }
        }
    }

    private static ObjectNode merged(ConsumerInfo current, ObjectNode patch, boolean replace) {
        JsonNode config = current.config();
        requireSame(NAMES, config, patch, "");
        if (!replace) {
            requireSame(FIXED, config, patch, ", except with replace=true");
        }
        ObjectNode out = ConsumerMetadata.asMetadata(ConfigCodec.merge(ConsumerMetadata.asFields(config), patch));
        out = replace ? withDefaults(out) : out;
        out.set("name", current.json().path("name"));
        replaceFilter(out, patch);
        return Configs.CONSUMER_MANAGED.apply(ManagedFields.keep(config, out), patch);
    }

    /** The two filter fields are one setting: a patch that names either replaces both, and an empty value is no filter. */
    private static void replaceFilter(ObjectNode config, ObjectNode patch) {
        JsonNode one = patch.path("filter_subject");
        JsonNode many = patch.path("filter_subjects");
        if (one.isMissingNode() && many.isMissingNode()) {
            return;
        }
        config.remove(List.of("filter_subject", "filter_subjects"));
        if (one.isTextual() && !one.asText().isEmpty()) {
            config.set("filter_subject", one);
        }
        if (!many.isEmpty()) {
            config.set("filter_subjects", many);
        }
    }

    private static ObjectNode dryRun(String account, ConsumerInfo info, JsonNode before, ObjectNode after) {
        ObjectNode out = NODES.objectNode();
        out.put("valid", true);
        out.set("consumer", Views.consumer(account, info));
        out.set("changes", changes(before, after));
        return out;
    }

    private static JsonNode changes(JsonNode before, JsonNode after) {
        return Views.changes(Views.consumerConfig(before), Views.consumerConfig(after));
    }

    public static String path(String account, String stream, String consumer) {
        return StreamKind.STREAM.path(account, stream) + "/consumers/" + Names.inPath(consumer);
    }
}
