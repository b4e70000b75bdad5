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
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StreamStore;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Serves {@link RetainedClient}s on the leader of the retained messages' stream. Owned by the stream's loop. */
public final class RetainedLeader implements StreamFeature, LinkServer.Handler {
    /** No topic has this subject. */
    private static final String UNUSED_SUBJECT = "$#";

    /** Covers what a message's record has besides {@code MqttMessage.size}, including the header of its expiry. */
    private static final int RECORD_BYTES = 48;

    private final StreamLeader stream;
    private final LinkServer server;
    private final Map<Peer, RetainedReads> reads = new HashMap<>();
    private final ReadDelays delays;

    /** Whether this leader has been refused a message. Only then is it worth a record to ask for room. */
    private boolean wasRefused;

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
        Change change = new Change(peer, error -> {
            wasRefused |= error != null;
            reply.accept(RetainedWire.outcome(error));
        });
        switch (kind) {
            case RetainedWire.STORE -> store(body, change);
            case RetainedWire.DELETE -> delete(body.latin(), change);
            case RetainedWire.READ -> {
                RetainedReads ofPeer = reads.get(peer);
                RetainedReads.Read read = new RetainedReads.Read(body.latin(), RetainedWire.readCursor(body), reply);
                if (body.hasMore()) {
                    delay(read.pattern(), body, change);
                } else {
                    delays.afterOpen(() -> stream.afterPending(() -> ofPeer.add(read)));
                }
            }
            default -> throw new IllegalArgumentException("unknown request " + kind);
        }
    }

    private void delay(String subject, ByteReader body, Change change) {
        boolean begins = body.u8() == RetainedWire.BEGIN_DELAY;
        ReadDelays.Id id = new ReadDelays.Id(change.peer.node(), body.varint());
        if (begins) {
            delays.begin(id);
        } else {
            delays.end(id);
        }
        if (!body.hasMore()) {
            change.answer(null);
            return;
        }
        checkRoom(subject, (int) body.varint(), new Change(change.peer, error -> {
            if (error != null) {
                delays.end(id);
            }
            change.answer(error);
        }));
    }

    /** A record that changes nothing meets the same limits of storage as a message of this size. */
    private void checkRoom(String subject, int bytes, Change change) {
        StreamStore store = stream.machine().store();
        long most = stream.machine().config().maxMsgs();
        if (most > 0 && store.state().messages() >= most && store.subject(subject) == null) {
            change.answer(JsError.STREAM_STORE_FAILED.of("maximum messages exceeded"));
        } else if (wasRefused) {
            stream.write(purge(UNUSED_SUBJECT), bytes + RECORD_BYTES + StreamWriter.STORING_OVERHEAD, change);
        } else {
            change.answer(null);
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
                stream.write(purge(subject), 0, change);
            }
        });
    }

    private byte[] purge(String subject) {
        ByteWriter record = new ByteWriter(64).u8(RecordType.PURGE.code()).varint(stream.id());
        return new PurgeRecord(SubjectFilter.of(subject), 0, 0, 0).write(record).toBytes();
    }

    /** @param reply gets null for success */
    private record Change(Peer peer, Consumer<ApiError> reply) implements Waiter {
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
            reply.accept(error);
        }

        @Override
        public void unknown(Throwable cause) {
            peer.reset();
        }
    }
}
