package io.penstock.jetstream.mqtt.retained;

import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.mqtt.link.LinkServer;
import io.penstock.jetstream.mqtt.link.Peer;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.PurgeRecord;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.StreamWriter;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Serves {@link RetainedClient}s on the leader of the retained messages' stream. Owned by the stream's loop. */
public final class RetainedLeader implements StreamFeature, LinkServer.Handler {
    private final StreamLeader stream;
    private final LinkServer server;
    private final Map<Peer, RetainedReads> reads = new HashMap<>();
    private final ReadDelays delays;

    public RetainedLeader(StreamLeader stream) {
        this.stream = stream;
        this.server = new LinkServer(stream, this);
        this.delays = new ReadDelays(stream.group().loop());
    }

    @Override
    public void start() {
        server.start();
    }

    @Override
    public void stop() {
        server.stop();
        delays.clear();
    }

    @Override
    public void opened(Peer peer) {
        reads.put(peer, new RetainedReads(stream, peer));
    }

    @Override
    public void drained(Peer peer) {
        reads.get(peer).work();
    }

    @Override
    public void closed(Peer peer) {
        reads.remove(peer);
    }

    @Override
    public void request(Peer peer, ByteReader body, Consumer<byte[]> reply) {
        int kind = body.u8();
        switch (kind) {
            case RetainedWire.STORE -> store(body, new Change(peer, reply));
            case RetainedWire.DELETE -> delete(body.latin(), new Change(peer, reply));
            case RetainedWire.READ -> {
                RetainedReads ofPeer = reads.get(peer);
                RetainedReads.Read read = new RetainedReads.Read(body.latin(), RetainedWire.readCursor(body), reply);
                if (body.hasMore()) {
                    delay(body.u8(), new ReadDelays.Id(peer.node(), body.varint()));
                    reply.accept(RetainedWire.outcome(null));
                } else {
                    delays.afterOpen(() -> stream.afterPending(() -> ofPeer.add(read)));
                }
            }
            default -> throw new IllegalArgumentException("unknown request " + kind);
        }
    }

    private void delay(int change, ReadDelays.Id id) {
        if (change == RetainedWire.BEGIN_DELAY) {
            delays.begin(id);
        } else {
            delays.end(id);
        }
    }

    private void store(ByteReader message, Change change) {
        int length = message.end() - message.position();
        byte[] record = new ByteWriter(length + 16)
                .u8(RecordType.PUBLISH_V2.code())
                .varint(stream.id())
                .raw(message.array(), message.position(), length)
                .toBytes();
        stream.write(record, length + StreamWriter.STORING_OVERHEAD, change);
    }

    /** A deletion needs no quota, but must not overtake a message that waits for it. */
    private void delete(String subject, Change change) {
        stream.quota().afterWaiting(() -> {
            if (change.peer.isOpen()) {
                ByteWriter record =
                        new ByteWriter(64).u8(RecordType.PURGE.code()).varint(stream.id());
                stream.write(
                        new PurgeRecord(SubjectFilter.of(subject), 0, 0, 0)
                                .write(record)
                                .toBytes(),
                        0,
                        change);
            }
        });
    }

    private record Change(Peer peer, Consumer<byte[]> reply) implements Waiter {
        @Override
        public void applied(ApplyResult result) {
            switch (result) {
                case PublishResult published -> answer(published.error);
                case ApplyResult.Count _ -> answer(null);
                case ApplyResult.Refused refused when refused != ApplyResult.GONE -> answer(refused.error());
                default -> peer.reset();
            }
        }

        private void answer(ApiError error) {
            reply.accept(RetainedWire.outcome(error));
        }

        @Override
        public void unknown(Throwable cause) {
            peer.reset();
        }
    }
}
