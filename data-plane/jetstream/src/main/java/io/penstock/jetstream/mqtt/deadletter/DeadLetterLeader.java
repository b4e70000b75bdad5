package io.penstock.jetstream.mqtt.deadletter;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.config.MqttStreamConfigs;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.mqtt.link.LinkServer;
import io.penstock.jetstream.mqtt.link.Peer;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.StreamWriter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.mqtt.MqttDeadLetters;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Serves {@link DeadLetterClient}s on the leader of the dead letters' stream, and keeps that within its bound. A stored
 * letter stays until the tenant removes it. Owned by the stream's loop.
 */
public final class DeadLetterLeader implements StreamFeature, LinkServer.Handler {
    /** Once half of the room is used, a source gets no more if it has about this part of the room. */
    private static final int SHARES = 64;

    private final StreamLeader stream;
    private final LinkServer server;

    /** The letters that wait for the log, counted by source. */
    private final Map<String, Integer> unstored = new HashMap<>();

    private long unstoredBytes;

    public DeadLetterLeader(StreamLeader stream) {
        this.stream = stream;
        this.server = new LinkServer(stream, this);
    }

    @Override
    public void start() {
        server.start();
    }

    @Override
    public void stop() {
        server.stop();
    }

    @Override
    public void request(Peer peer, ByteReader body, Consumer<byte[]> reply) {
        int start = body.position();
        int length = body.end() - start;
        Write write = new Write(peer, body.latin(), length + StreamWriter.STORING_OVERHEAD, reply);
        if (!hasRoom(write.source, write.cost)) {
            write.answer(false);
            return;
        }
        unstored.merge(write.source, 1, Integer::sum);
        unstoredBytes += write.cost;
        byte[] record = new ByteWriter(length + 16)
                .u8(RecordType.PUBLISH_V2.code())
                .varint(stream.id())
                .raw(body.array(), start, length)
                .toBytes();
        stream.write(record, write.cost, write);
    }

    private boolean hasRoom(String source, int cost) {
        JetStreamLimits limits = stream.account().limits();
        if (limits == null) {
            return false;
        }
        long maxBytes = MqttDeadLetters.maxBytes(MqttStreamConfigs.queueBytes(
                limits,
                stream.machine().config().numReplicas(),
                stream.group().options().maxStorage()));
        StreamStore store = stream.machine().store();
        long bytes = store.bytes() + unstoredBytes + cost;
        SubjectState stored = store.subject(source);
        long letters = (stored == null ? 0 : stored.messages()) + unstored.getOrDefault(source, 0);
        return bytes <= maxBytes / 2 || (bytes <= maxBytes && letters * cost <= maxBytes / SHARES);
    }

    private final class Write implements Waiter {
        private final Peer peer;
        private final String source;
        private final int cost;
        private final Consumer<byte[]> reply;

        Write(Peer peer, String source, int cost, Consumer<byte[]> reply) {
            this.peer = peer;
            this.source = source;
            this.cost = cost;
            this.reply = reply;
        }

        @Override
        public void applied(ApplyResult result) {
            end();
            switch (result) {
                case PublishResult published -> answer(published.error == null);
                case ApplyResult.Refused refused when refused != ApplyResult.GONE -> answer(false);
                default -> peer.reset();
            }
        }

        @Override
        public void unknown(Throwable cause) {
            end();
            peer.reset();
        }

        private void end() {
            unstored.computeIfPresent(source, (_, count) -> count == 1 ? null : count - 1);
            unstoredBytes -= cost;
        }

        private void answer(boolean kept) {
            reply.accept(new ByteWriter(1).bool(kept).toBytes());
        }
    }
}
