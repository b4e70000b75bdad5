package io.penstock.controlplane.clients.broker;

import io.nats.client.impl.Headers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Outgoing headers whose values may be any text; the client library's own take only ASCII. The library sends read-only headers
 * without copying them, and calls only the methods overridden here.
 */
final class Utf8Headers extends Headers {
    private final byte[] block;

    Utf8Headers(Map<String, List<String>> headers) {
        super(null, true);
        StringBuilder lines = new StringBuilder();
        headers.forEach((name, values) -> values.forEach(value -> {
            if (!HeaderText.isName(name) || !HeaderText.isValue(value)) {
                throw new IllegalArgumentException("a header has a character that is not allowed");
            }
            lines.append(name).append(':').append(value).append("\r\n");
        }));
        block = (lines.isEmpty() ? "" : "NATS/1.0\r\n" + lines + "\r\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isEmpty() {
        return block.length == 0;
    }

    @Override
    public int serializedLength() {
        return block.length;
    }

    @Override
    public byte[] getSerialized() {
        return block.clone();
    }

    @Override
    public int serializeToArray(int position, byte[] into) {
        System.arraycopy(block, 0, into, position, block.length);
        return block.length;
    }
}
