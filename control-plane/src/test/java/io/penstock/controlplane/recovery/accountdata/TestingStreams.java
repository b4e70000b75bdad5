package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamAccess.Inventory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Makes streams from short JSON without braces and quoted names. */
final class TestingStreams {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .build();

    private TestingStreams() {}

    static ObjectNode json(String fields) {
        try {
            return (ObjectNode) JSON.readTree("{" + fields + "}");
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    static Found stream(String config) {
        return info("state:{},config:{" + config + "}");
    }

    static Found info(String fields) {
        return new Found("acct_a", new StreamInfo(json(fields)), false);
    }

    static Inventory account(Found... streams) {
        return new Inventory(Stream.of(streams).toList(), List.of(), List.of(), List.of());
    }
}
