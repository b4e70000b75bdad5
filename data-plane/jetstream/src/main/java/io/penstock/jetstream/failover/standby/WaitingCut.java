package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * A staged cut in which the origin has handed messages over to other streams.
 *
 * @param mark equal in two cuts of a standby if its origin handed nothing over between them
 * @param receivers the standbys that must have those messages first
 * @param redriven whether its consumers have redriven jobs that the last cut lacks. These are no messages of the stream, so
 *     only a commit keeps them
 */
record WaitingCut(long mark, List<String> receivers, boolean redriven) {
    private static final String WAITS =
            "it waits until dead letters, redriven or sourced jobs have reached the mirror ";

    /** Names the standby at the end of a chain of waits. */
    static String cause(String standby, String error) {
        return error.startsWith(WAITS) ? error : WAITS + standby + ": " + error;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(64).int64(mark).varint(receivers.size());
        receivers.forEach(out::text);
        return out.bool(redriven).toBytes();
    }

    /** The cut in a standby's answer; null if it has committed its cut. */
    static WaitingCut of(LetterReply reply) {
        if (reply.body().length == 0) {
            return null;
        }
        ByteReader in = new ByteReader(reply.body());
        return new WaitingCut(
                in.int64(), Stream.generate(in::text).limit(in.varint()).toList(), in.bool());
    }
}
