package io.penstock.jetstream.failover;

import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * A staged cut in which the origin has handed messages over to other streams.
 *
 * @param mark equal in two cuts of a standby if its origin handed nothing over between them
 * @param receivers the standbys that must have those messages first; empty if the cut only waits in a {@link RedriveWait},
 *     and a promotion keeps its messages
 */
record WaitingCut(long mark, List<String> receivers) {
    private static final String WAITS = LetterRequest.ForFailover.WAITS;

    /** Names the standby at the end of a chain of waits. */
    static String cause(String standby, String error) {
        return error.startsWith(WAITS) ? error : WAITS + standby + ": " + error;
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(64).int64(mark).varint(receivers.size());
        receivers.forEach(out::text);
        return out.toBytes();
    }

    static WaitingCut read(ByteReader in) {
        return new WaitingCut(
                in.int64(), Stream.generate(in::text).limit(in.varint()).toList());
    }
}
