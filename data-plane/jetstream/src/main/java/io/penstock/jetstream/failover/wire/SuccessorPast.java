package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.CutHead;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * What a promoted standby went on from.
 *
 * @param predecessor the identity of the stream whose cut it had in full; empty if there is none, or it has lost messages
 * @param cut that cut
 * @param messages how many it holds now up to the cut's last sequence
 * @param unerased the lowest sequences that the asking stream has erased and the successor holds, in order
 */
public record SuccessorPast(String predecessor, CutHead cut, long messages, StreamConfig config, List<Long> unerased) {
    public static final int MAX_UNERASED = 100;

    /** Called on the stream's loop, with the sequences that the asking stream has erased. */
    public static LetterReply answer(StreamLeader stream, ByteReader erased) {
        StreamMachine machine = stream.machine();
        if (machine.config().mirror() != null) {
            return LetterReply.refused("stream " + stream.name() + " is still a mirror");
        }
        StandbyState past = machine.features().standby();
        ByteWriter out = new ByteWriter(1024).text(machine.lost().count() > 0 ? "" : past.origin());
        long last = past.cut().last();
        past.cut()
                .write(out)
                .varint(last == 0 ? 0 : machine.store().pending(SubjectFilter.ALL, 0, last, false))
                // 0.6.0 reads whether this cluster can demote streams.
                .bool(true)
                .block(JetStreamJson.write(machine.config()));
        TreeSet<Long> unerased = new TreeSet<>();
        while (erased.hasMore()) {
            long sequence = erased.varint();
            boolean lower = unerased.size() < MAX_UNERASED || sequence < unerased.last();
            if (lower && sequence <= last && machine.store().storedSize(sequence) > 0) {
                unerased.add(sequence);
            }
            if (unerased.size() > MAX_UNERASED) {
                unerased.removeLast();
            }
        }
        unerased.forEach(out::varint);
        return LetterReply.ok(out.toBytes());
    }

    public static SuccessorPast read(byte[] body) {
        ByteReader in = new ByteReader(body);
        String predecessor = in.text();
        CutHead cut = CutHead.read(in);
        long messages = in.varint();
        in.skip(1);
        StreamConfig config = JetStreamJson.readOwn(in.block(), StreamConfig.class);
        List<Long> unerased = new ArrayList<>();
        while (in.hasMore()) {
            unerased.add(in.varint());
        }
        return new SuccessorPast(predecessor, cut, messages, config, unerased);
    }
}
