package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.impl.Headers;

/** Serialised headers for publishing. The base class would reorder them and build two maps for every message. */
final class HeaderBlock extends Headers {
    private final byte[] bytes;

    /** @param lines each ends in CRLF */
    HeaderBlock(String lines) {
        bytes = ("NATS/1.0\r\n" + lines + "\r\n").getBytes(UTF_8);
    }

    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public int serializedLength() {
        return bytes.length;
    }

    @Override
    public int serializeToArray(int position, byte[] destination) {
        System.arraycopy(bytes, 0, destination, position, bytes.length);
        return bytes.length;
    }
}
