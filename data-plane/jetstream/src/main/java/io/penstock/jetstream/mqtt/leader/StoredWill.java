package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Will;
import io.penstock.jetstream.mqtt.wire.Fields;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The bytes in which a session keeps its will.
 *
 * @param clientId empty if 0.6.0 stored the will; that release does not read this far
 */
record StoredWill(Will will, String clientId) {

    byte[] encode() {
        return Fields.write(new ByteWriter(64), will).text(clientId).toBytes();
    }

    static StoredWill decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new StoredWill(Fields.will(in), in.hasMore() ? in.text() : "");
    }
}
