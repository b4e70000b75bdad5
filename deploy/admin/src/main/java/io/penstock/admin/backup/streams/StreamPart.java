package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.support.Json;
import io.penstock.protocol.jetstream.ServerNotes;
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
            metadata.properties().removeIf(entry -> ServerNotes.isWrittenAnew(entry.getKey()));
            if (metadata.isEmpty()) {
                config.remove("metadata");
            }
        }
        return config;
    }
}
