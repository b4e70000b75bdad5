package io.penstock.controlplane.testing;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Builds samples from the broker's JSON, written with single quotes. What a test leaves out is healthy. */
public final class SampleOf {
    public static final Instant START = Instant.parse("2030-01-10T00:00:00Z");

    private static final ObjectMapper JSON = com.fasterxml.jackson.databind.json.JsonMapper.builder()
            .enable(
                    com.fasterxml.jackson.core.json.JsonReadFeature.ALLOW_SINGLE_QUOTES,
                    com.fasterxml.jackson.core.json.JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .build();

    private static final String STATUS = "counted_since:'2030-01-01T00:00:00Z'";

    private SampleOf() {}

    public static Sample account(long seconds, StreamSample... streams) {
        return new Sample(
                "acct",
                START.plusSeconds(seconds),
                List.of(streams),
                true,
                streams.length,
                MissingNode.getInstance(),
                Optional.empty());
    }

    /** A sample whose list of streams could not be read. */
    public static Sample unlisted(long seconds) {
        return new Sample(
                "acct", START.plusSeconds(seconds), List.of(), false, 1, MissingNode.getInstance(), Optional.empty());
    }

    /** A null status was not read. */
    public static StreamSample stream(String info, String status, ConsumerSample... consumers) {
        return new StreamSample(
                new StreamInfo(over(
                        "created:'2030-01-01T00:00:00Z',state:{messages:10,bytes:1000,first_seq:1,first_ts:'2030-01-01T00:00:00Z'},"
                                + "config:{name:'S',retention:'limits',storage:'file',discard:'old',num_replicas:3,max_bytes:1000000,max_msgs:-1}",
                        info)),
                status == null ? MissingNode.getInstance() : over(STATUS, status),
                List.of(consumers),
                true);
    }

    public static ConsumerSample consumer(String info, String status) {
        return new ConsumerSample(
                new ConsumerInfo(over(
                        "name:'C',stream_name:'S',created:'2030-01-01T00:00:00Z',config:{durable_name:'C',ack_policy:'explicit',"
                                + "ack_wait:1000000000,max_deliver:5,max_ack_pending:1000,metadata:{'penstock.dead_letter_subject':'dead.S.C'}}",
                        info)),
                status == null ? MissingNode.getInstance() : over(STATUS, status),
                Optional.empty());
    }

    public static ObjectNode json(String fields) {
        try {
            return (ObjectNode) JSON.readTree("{" + fields + "}");
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException(fields, malformed);
        }
    }

    private static JsonNode over(String usual, String own) {
        try {
            return JSON.updateValue(json(usual), json(own));
        } catch (IOException malformed) {
            throw new IllegalArgumentException(own, malformed);
        }
    }
}
