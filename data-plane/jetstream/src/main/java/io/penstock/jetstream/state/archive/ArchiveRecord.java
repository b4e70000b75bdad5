package io.penstock.jetstream.state.archive;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The body of an {@code ARCHIVE} record. {@code erasures} is the map's count at the time when the object's messages were
 * frozen.
 *
 * <pre>
 *   BEGIN   | folder
 *   COMMIT  | epoch | erasures | object
 *   REPLACE | epoch | erasures | object
 *   DROP    | epoch | first sequence | last sequence
 *   PURGE
 * </pre>
 */
public final class ArchiveRecord {
    private static final int BEGIN = 1;
    private static final int COMMIT = 2;
    private static final int REPLACE = 3;
    private static final int DROP = 4;
    private static final int PURGE = 5;

    private ArchiveRecord() {}

    /** Raises the epoch. Only the first such record sets the folder. */
    public static byte[] begin(String folder) {
        return new ByteWriter(64).u8(BEGIN).latin(folder).toBytes();
    }

    /** Adds an object after the last one. */
    public static byte[] commit(long epoch, long erasures, MappedObject object) {
        return object.encode(head(COMMIT, epoch).varint(erasures)).toBytes();
    }

    /** Replaces the objects in the new object's range. */
    public static byte[] replace(long epoch, long erasures, MappedObject object) {
        return object.encode(head(REPLACE, epoch).varint(erasures)).toBytes();
    }

    /** Removes the objects of a range that holds no message any more. */
    public static byte[] drop(long epoch, long first, long last) {
        return head(DROP, epoch).varint(first).varint(last).toBytes();
    }

    /** Ends the grace period of a tombstone. */
    public static byte[] purge() {
        return new byte[] {PURGE};
    }

    private static ByteWriter head(int operation, long epoch) {
        return new ByteWriter(160).u8(operation).varint(epoch);
    }

    /** Returns false, and changes nothing, if the record has an old epoch or does not fit the map. */
    public static boolean apply(ArchiveMap map, ByteReader in) {
        int operation = in.u8();
        if (operation == BEGIN) {
            map.begin(in.latin());
            return true;
        }
        if (operation == PURGE) {
            return map.purge();
        }
        if (in.varint() != map.epoch()) {
            return false;
        }
        return switch (operation) {
            case COMMIT -> map.commit(in.varint(), MappedObject.decode(in));
            case REPLACE -> map.replace(in.varint(), MappedObject.decode(in));
            case DROP -> map.drop(in.varint(), in.varint());
            default ->
                throw new IllegalStateException(
                        "archive record of unknown operation " + operation + ": written by a newer version");
        };
    }
}
