package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * Where a consumer of a failover mirror or a promoted stream comes from.
 *
 * @param streamName the name by which its application knows the stream
 * @param identity of the stream that it was copied from; empty if a client created it after the promotion
 */
public record ConsumerOrigin(String streamName, String identity) {
    long memoryBytes() {
        return 112L + streamName.length() + identity.length();
    }

    void write(ByteWriter out) {
        out.text(streamName).text(identity);
    }

    public static ConsumerOrigin read(ByteReader in) {
        return new ConsumerOrigin(in.text(), in.text());
    }
}
