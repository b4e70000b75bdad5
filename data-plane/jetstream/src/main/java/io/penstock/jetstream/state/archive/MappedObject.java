package io.penstock.jetstream.state.archive;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.ArchivedObject;

/** @param bytes what the object's messages counted in the stream when it was written */
public record MappedObject(ArchivedObject object, long bytes) {
    public long first() {
        return object.first();
    }

    public long last() {
        return object.last();
    }

    ByteWriter encode(ByteWriter out) {
        out.varint(first()).varint(last()).latin(object.name()).block(object.key());
        return out.varint(object.size()).varint(object.tableBytes()).varint(bytes);
    }

    static MappedObject decode(ByteReader in) {
        return new MappedObject(
                new ArchivedObject(in.varint(), in.varint(), in.latin(), in.block(), in.varint(), (int) in.varint()),
                in.varint());
    }
}
