package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Answers of the broker for tests, written as JSON with single quotes and merged over small defaults. */
public final class Infos {
    public static final Instant START = Instant.parse("2026-12-01T00:00:00Z");

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String BORN = "'created':'2026-11-01T00:00:00Z'";

    private Infos() {}

    public static ObjectNode json(String base, String... changes) {
        try {
            ObjectNode node = (ObjectNode) JSON.readTree(base.replace('\'', '"'));
            for (String change : changes) {
                node = JSON.readerForUpdating(node).readValue(change.replace('\'', '"'));
            }
            return node;
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }

    public static ObjectNode streamInfo(String name, String changes) {
        ObjectNode info = json("{" + BORN + ",'config':{},'state':{'messages':0,'bytes':0,'last_seq':0}}", changes);
        info.withObjectProperty("config").put("name", name);
        return info;
    }

    public static ObjectNode consumerInfo(String stream, String name, String changes) {
        ObjectNode info = json("{" + BORN + ",'config':{'durable_name':'d'}}", changes);
        info.withObjectProperty("config").removeNulls();
        return info.put("stream_name", stream).put("name", name);
    }

    public static StreamSample stream(String name, String changes, ConsumerSample... consumers) {
        return new StreamSample(
                new StreamInfo(streamInfo(name, changes)), MissingNode.getInstance(), List.of(consumers), true);
    }

    /** A consumer of the stream {@code S}. */
    public static ConsumerSample consumer(String name, String info, String status, long lagSeconds) {
        JsonNode told = status == null
                ? MissingNode.getInstance()
                : json("{'counted_since':'2026-11-01T00:00:00Z','stall_reason':''}", status);
        return new ConsumerSample(
                new ConsumerInfo(consumerInfo("S", name, info)), told, Optional.of(Duration.ofSeconds(lagSeconds)));
    }

    public static Traffic.Node node(String id, Instant since, long connections, long messagesIn) {
        return new Traffic.Node(id, since, connections, 0, new Traffic.Counts(messagesIn, messagesIn * 10, 0, 0, 0, 0));
    }

    public static Sample sample(Instant time, List<Traffic.Node> nodes, StreamSample... streams) {
        return new Sample(
                "acct",
                time,
                List.of(streams),
                true,
                streams.length,
                json("{'storage':1000,'memory':0}"),
                Optional.of(new Traffic(nodes, true)));
    }
}
