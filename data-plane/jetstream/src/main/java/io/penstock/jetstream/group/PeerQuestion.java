package io.penstock.jetstream.group;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A question to the replica of a group on another node, about a stream that moves or is repaired.
 *
 * <pre>
 *   kind | group | generation or stream id | number | file or nothing | more, by kind
 * </pre>
 *
 * @param group its name in the metadata
 * @param stream the generation of a stream that moves, the id of one that is repaired
 * @param rest what follows the file
 */
public record PeerQuestion(Kind kind, String group, long stream, long number, String file, ByteReader rest) {
    /** What is asked. */
    public enum Kind {
        /** The messages behind the number; the wanted size in bytes follows the file. */
        MESSAGES(1, true),
        /** Fences the stream; the number is the version of the assignment that moves it. Answered once that is committed. */
        FENCE(2, true),
        /** A piece of a file that was described, from the number on. */
        READ(5, false),
        /** The digests of the streams at the entry of the number. */
        CHECKED(6, false),
        /** The stream differs from the other replicas and is to be fetched. */
        REPAIR(7, false),
        /** Whether the stream is at work in the group it moved to, and hears what is published. */
        ARRIVED(8, true),
        /** Publishes that the leader of the former group heard; they follow the file. The number is 1 when it has caught up. */
        PASS_ON(9, true),
        /** The ids of the streams that wait for a copy. */
        WANTED(10, false),
        /** Which messages of the stream are damaged; the sequences in question follow the file. */
        DAMAGED(11, false),
        /** Whether the node finds the object that the file names. */
        ARCHIVE_PROBE(12, false),
        /** A part of the state, beside its messages, of a stream that is fenced. The number is its offset. */
        REST_PART(13, true),
        /**
         * Makes a checkpoint that contains everything up to the number, and gives a part of the stream's description in it.
         * The file names the attempt, and the offset follows it.
         */
        DESCRIBE_PART(14, false),
        /** The open batches and pinned clients of the former leader follow the file. */
        LEADER_STATE(20, true),
        /** Whether the node is nearly full. */
        NEARLY_FULL(21, false);

        private final int code;
        private final boolean aboutMove;

        Kind(int code, boolean aboutMove) {
            this.code = code;
            this.aboutMove = aboutMove;
        }

        /** Whether it belongs to a move rather than to a repair. */
        public boolean aboutMove() {
            return aboutMove;
        }

        public byte[] encode(String group, long stream, long number) {
            return encode(group, stream, number, "");
        }

        public byte[] encode(String group, long stream, long number, String file) {
            return new ByteWriter(64)
                    .u8(code)
                    .text(group)
                    .varint(stream)
                    .varint(number)
                    .text(file)
                    .toBytes();
        }

        private static Kind of(int code) {
            for (Kind kind : values()) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new IllegalArgumentException("this node does not know question " + code);
        }
    }

    /** @throws IllegalArgumentException when the kind is unknown */
    public static PeerQuestion decode(byte[] request) {
        ByteReader in = new ByteReader(request);
        return new PeerQuestion(Kind.of(in.u8()), in.text(), in.varint(), in.varint(), in.text(), in);
    }

    /** The answer of a node that cannot give one. */
    public static CompletionStage<byte[]> failed(String why) {
        return CompletableFuture.failedFuture(new IllegalStateException("this node " + why));
    }
}
