package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.Json;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * The start of a stream's part. The node's archive follows it.
 *
 * @param state as the node reported it for the archive
 */
record StreamPart(ObjectNode config, JsonNode state) {
    /** The replicas that clients read. A tool that saw another number after a restore would replace the stream. */
    private static final String SHOWN_REPLICAS = "_nats.replicas.shown";

    void writeTo(OutputStream out) throws IOException {
        byte[] json = Json.bytes(this);
        new DataOutputStream(out).writeInt(json.length);
        out.write(json);
    }

    static StreamPart readFrom(InputStream in) throws IOException {
        return Json.MAPPER.readValue(in.readNBytes(new DataInputStream(in).readInt()), StreamPart.class);
    }

    /** A stream's configuration without the notes that a node adds when it shows one. */
    static ObjectNode configOf(JsonNode info) {
        ObjectNode config = info.path("config").deepCopy();
        if (config.get("metadata") instanceof ObjectNode metadata) {
            metadata.properties()
                    .removeIf(entry -> entry.getKey().startsWith("_nats.")
                            && !entry.getKey().equals(SHOWN_REPLICAS));
            if (metadata.isEmpty()) {
                config.remove("metadata");
            }
        }
        return config;
    }
}
