package io.penstock.controlplane.delivery.connector;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.Definition;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.streams.stream.LiveStreams;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamNames;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.stream.Stream;

/** Checks a connector against its stream, and manages the consumer of an outbound one. Call it outside any transaction. */
@ApplicationScoped
class ConnectorStreams {
    private static final String TEMPORARY = "-reset";

    private final StreamNames streamNames;
    private final StreamAccess streams;
    private final JetStream jetStream;
    private final Regions regions;

    ConnectorStreams(StreamAccess streams, JetStream jetStream, Regions regions, StreamNames streamNames) {
        this.streamNames = streamNames;
        this.streams = streams;
        this.jetStream = jetStream;
        this.regions = regions;
    }

    /**
     * Refuses a definition that the account's streams cannot serve. Returns the stream's region.
     *
     * @param knownFilters those that the connector has already, which are not checked again
     */
    String check(String account, Definition definition, List<String> knownFilters) {
        // A missing stream is reported last, so that a dry run can check the rest before the stream is created.
        String deadLetters = definition.deadLetterSubject();
        Fields.check(
                deadLetters == null
                        || !jetStream.streamNames(account, deadLetters).isEmpty(),
                "dead_letter_subject",
                "no stream stores " + deadLetters + "; create one first");
        StreamAccess.Found stream = JetStream.ifThere(() -> streams.findLive(account, definition.stream()))
                .orElseThrow(() -> Fields.invalid("stream", "the account has no stream " + definition.stream()));
        if (definition.type().inbound()) {
            Fields.check(!stream.info().isMirror(), "stream", "a mirror takes no published messages");
            for (String setting : List.of("sealed", "no_ack", "allow_msg_counter")) {
                Fields.check(
                        !stream.info().config().path(setting).asBoolean(),
                        "stream",
                        "a connector cannot write to a stream with " + setting);
            }
            Fields.check(
                    definition.kafka() == null || !stream.info().inMemory(),
                    "stream",
                    "a connector from Kafka needs a stream with file storage");
            String subjects = definition.subjectPrefix() + (definition.kafka() == null ? ".>" : ".*");
            Fields.check(
                    stream.takes(subjects),
                    "subject_prefix",
                    "stream " + stream.name() + " does not store " + subjects
                            + "; add that subject to it, or choose another prefix");
        } else {
            checkOutbound(stream, definition, knownFilters);
        }
        if (deadLetters != null) {
            Fields.check(
                    !stream.takes(deadLetters),
                    "dead_letter_subject",
                    "dead letters cannot go into the connector's own stream");
        }
        return regions.home(stream.info().region().orElse(null)).name();
    }

    private void checkOutbound(StreamAccess.Found stream, Definition definition, List<String> knownFilters) {
        Fields.check(
                definition.start() == Definition.Start.ALL
                        || !stream.info().retention().equals("workqueue"),
                "start",
                "a work queue is always read from its oldest message; use all");
        for (String filter : definition.filterSubjects()) {
            Fields.check(
                    knownFilters.contains(filter) || canMatch(stream, filter),
                    "filter_subjects",
                    filter + " matches no subject of stream " + stream.name());
        }
    }

    private boolean canMatch(StreamAccess.Found stream, String filter) {
        if (Stream.of("mirror", "sources", "subject_transform")
                        .anyMatch(name -> !stream.info().config().path(name).isEmpty())
                || stream.info().subjects().stream().anyMatch(own -> SubjectPatterns.overlap(filter, own))) {
            return true;
        }
        // The stream may hold messages of subjects that it had earlier. The offset leaves only their count in the
        // reply.
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("subjects_filter", filter)
                .put("offset", Integer.MAX_VALUE);
        return jetStream.stream(stream.account(), stream.name(), request)
                        .json()
                        .path("total")
                        .asLong()
                > 0;
    }

    LiveStreams live(String account, Definition definition) {
        return new LiveStreams(
                regions.several()
                        ? List.of(streams.findLive(account, definition.stream()).info())
                        : List.of());
    }

    void createConsumer(String account, String id, Definition definition, boolean dryRun) {
        if (!definition.type().inbound()) {
            put(account, definition.stream(), ConnectorConsumer.config(id, definition), "create", dryRun);
        }
    }

    /**
     * Replaces the consumer for a reset. An interest stream removes what no consumer waits for, so a temporary consumer
     * keeps the unsent messages meanwhile. After a failure it stays for the next reset.
     */
    void replaceConsumer(String account, String id, Definition definition) {
        if (definition.type().inbound()) {
            return;
        }
        String stream = definition.stream();
        StreamInfo info = streams.findLive(account, stream).info();
        if (definition.start() == Definition.Start.ALL && info.retention().equals("interest")) {
            put(account, stream, ConnectorConsumer.config(id + TEMPORARY, definition), "", /* dryRun= */ false);
        }
        delete(account, id, stream);
        createConsumer(account, id, definition, /* dryRun= */ false);
        delete(account, id + TEMPORARY, stream);
    }

    /**
     * Brings the consumer's filters, dead-letter subject and window up to date. A missing consumer stays missing,
     * because only a reset may choose a new position. A dead-letter subject is never removed, because the previous runner may still
     * terminate messages. An inherited inactive threshold is removed once the stream no longer demands it.
     */
    void updateConsumer(String account, String id, Definition definition, boolean dryRun) {
        if (definition.type().inbound()) {
            return;
        }
        JetStream.ifThere(() -> jetStream.consumer(
                        account, streamNames.live(account, definition.stream()), ConnectorNames.consumer(id)))
                .ifPresent(info -> {
                    ObjectNode unfiltered = info.config()
                            .<ObjectNode>deepCopy()
                            .remove(List.of("filter_subject", "filter_subjects", "inactive_threshold", "headers_only"));
                    ObjectNode wanted = ConnectorConsumer.config(id, definition);
                    ObjectNode config = ConfigCodec.merge(
                            unfiltered, wanted.deepCopy().retain("filter_subjects", "metadata", "max_deliver"));
                    if (definition.retriesEachMessage()) {
                        config.set("max_ack_pending", wanted.get("max_ack_pending"));
                    } else if (definition.webhook() != null && info.maxAckPending() < 0) {
                        config.remove("max_ack_pending");
                    }
                    if (!config.equals(info.config())) {
                        put(account, definition.stream(), config, "update", dryRun);
                    }
                });
    }

    void deleteConsumer(String account, String id, String stream) {
        delete(account, id, stream);
        delete(account, id + TEMPORARY, stream);
    }

    private void delete(String account, String id, String stream) {
        var _ = JetStream.ifThere(() -> jetStream.delete(
                account, "CONSUMER.DELETE." + streamNames.live(account, stream) + "." + ConnectorNames.consumer(id)));
    }

    /** If the account or the stream limits {@code max_ack_pending} to less, the broker chooses a value that fits. */
    private void put(String account, String named, ObjectNode config, String action, boolean dryRun) {
        String stream = streamNames.live(account, named);
        try {
            send(account, stream, config, action, dryRun);
        } catch (ProblemException refused) {
            if (!refused.getMessage().contains("max_ack_pending")) {
                throw refused;
            }
            send(account, stream, config.without("max_ack_pending"), action, dryRun);
        }
    }

    private void send(String account, String stream, ObjectNode config, String action, boolean dryRun) {
        ObjectNode request = config.objectNode()
                .put("stream_name", stream)
                .put("action", action)
                .set("config", config);
        String names = stream + "." + config.path("name").asText();
        if (dryRun) {
            jetStream.check(account, "CONSUMER." + names, request);
        } else {
            jetStream.ensure(account, "CONSUMER.CREATE." + names, request);
        }
    }
}
