package io.penstock.jetstream.mqtt.link;

import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the links of {@link LinkClient}s on a stream's leader. Owned by the stream's loop. */
public final class LinkServer {
    private static final Logger LOG = LoggerFactory.getLogger(LinkServer.class);
    private static final long MAX_SILENCE_NANOS = 15_000_000_000L;
    private static final long MAX_UNCONFIRMED_BYTES = 2 << 20;
    private static final long LEASE_RETRY_NANOS = 20_000_000L;
    private static final long SLICE_NANOS = 1_000_000L;

    /** Serves the links. */
    public interface Handler {
        /** A node has a new link, and the records that its earlier links caused have their outcome. */
        default void opened(Peer peer) {}

        /**
         * Called in the node's order, while the leader holds its lease.
         *
         * @param reply to be called once, unless the link closes first
         */
        void request(Peer peer, ByteReader body, Consumer<byte[]> reply);

        /** The peer has room again. */
        default void drained(Peer peer) {}

        /** Follows each {@link #opened}, before the same node's next one. The latest pushes may be lost. */
        default void closed(Peer peer) {}
    }

    private final StreamLeader stream;
    private final AccountContext account;
    private final GroupLoop loop;
    private final Handler handler;
    private final String subject;

    /** By the client's inbox. */
    private final Map<String, Link> links = new LinkedHashMap<>();

    /** Null while stopped. */
    private InternalSubscription subscription;

    private long id;

    public LinkServer(StreamLeader stream, Handler handler) {
        this.stream = stream;
        this.account = stream.account();
        this.loop = stream.group().loop();
        this.handler = handler;
        this.subject = Frame.PREFIX + stream.name();
    }

    public void start() {
        id = stream.group().random().nextLong() ^ loop.now();
        subscription = account.client().subscribe(subject, message -> {
            Frame frame = Frame.read(message);
            if (frame != null) {
                String inbox = message.reply();
                loop.execute(() -> receive(inbox, frame));
            }
        });
    }

    /** Closes all links. The server may be started again. */
    public void stop() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
            List.copyOf(links.values()).forEach(Link::reset);
        }
    }

    private void receive(String inbox, Frame frame) {
        assert OnLoop.check(loop);
        if (subscription == null) {
            return;
        }
        Link link = links.get(inbox);
        if (frame.kind() == Frame.Kind.HELLO) {
            boolean sameRegion =
                    frame.body().text().equals(stream.group().options().region());
            if (stream.group().sure() && (sameRegion || !sharesName())) {
                send(inbox, Frame.Kind.OFFER, id, frame.link());
            }
        } else if (link != null && link.frames.owns(frame)) {
            link.receive(frame);
        } else if (frame.kind() == Frame.Kind.OPEN && frame.leader() == id) {
            open(inbox, frame, link);
        } else if (frame.kind() != Frame.Kind.CLOSE
                && (frame.leader() == id || (stream.group().sure() && !sharesName()))) {
            send(inbox, Frame.Kind.CLOSE, frame.leader(), frame.link());
        }
    }

    /** Two regions that each made the stream during a partition serve only their own nodes. */
    private boolean sharesName() {
        return !account.remote().named(stream.name()).isEmpty();
    }

    private void send(String inbox, Frame.Kind kind, long leader, long link) {
        account.send(
                inbox, subject, Headers.NONE, Frame.begin(kind, leader, link, 0).toBytes());
    }

    private void open(String inbox, Frame frame, Link earlier) {
        if (earlier != null) {
            if (earlier.frames.link() > frame.link()) {
                return;
            }
            earlier.reset();
        }
        Link link = new Link(inbox, frame.body().text(), new FrameStream(account, subject, inbox, id, frame.link()));
        links.put(inbox, link);
        link.watchSilence();
        stream.afterPending(link::begin);
    }

    private final class Link implements Peer {
        private final String inbox;
        private final String node;
        private final FrameStream frames;

        /** Frames with requests that the handler has not seen. The client's window bounds them. */
        private final ArrayDeque<Frame> waiting = new ArrayDeque<>();

        private GroupLoop.Timer silence;
        private boolean begun;
        private boolean working;

        Link(String inbox, String node, FrameStream frames) {
            this.inbox = inbox;
            this.node = node;
            this.frames = frames;
        }

        void begin() {
            if (isOpen()) {
                begun = true;
                handler.opened(this);
                work();
            }
        }

        void watchSilence() {
            long left = MAX_SILENCE_NANOS - frames.silentNanos();
            if (left <= 0) {
                reset();
            } else {
                silence = loop.schedule(left, this::watchSilence);
            }
        }

        void receive(Frame frame) {
            boolean hadRoom = hasRoom();
            if (frame.kind() != Frame.Kind.DATA || !frames.accept(frame)) {
                reset();
                return;
            }
            if (frame.body().hasMore()) {
                account.shared().memory().charge(frame.bytes());
                waiting.add(frame);
                work();
            } else if (stream.group().sure()) {
                frames.ping();
            }
            if (!hadRoom && hasRoom()) {
                handler.drained(this);
            }
        }

        private void work() {
            if (begun && !working && !waiting.isEmpty()) {
                working = true;
                step();
            }
        }

        private void step() {
            if (isOpen() && !stream.group().sure()) {
                var _ = loop.schedule(LEASE_RETRY_NANOS, this::step);
                return;
            }
            long start = loop.steady();
            while (!waiting.isEmpty() && loop.steady() - start < SLICE_NANOS) {
                handleNext();
            }
            working = !waiting.isEmpty();
            if (working) {
                loop.execute(this::step);
            }
        }

        private void handleNext() {
            Frame frame = waiting.getFirst();
            try {
                long request = frame.body().varint();
                ByteReader body = frame.nextBlock();
                if (!frame.body().hasMore()) {
                    account.shared().memory().charge(-waiting.remove().bytes());
                }
                handler.request(this, body, reply -> frames.add(request, reply));
            } catch (RuntimeException e) {
                LOG.error("a request to stream {} of account {} failed", stream.name(), account.name(), e);
                reset();
            }
        }

        @Override
        public String node() {
            return node;
        }

        @Override
        public void push(byte[] message) {
            frames.add(Frame.PUSH, message);
        }

        @Override
        public boolean hasRoom() {
            return isOpen() && frames.unconfirmedBytes() < MAX_UNCONFIRMED_BYTES;
        }

        @Override
        public boolean isOpen() {
            return !frames.isClosed();
        }

        @Override
        public long lastHeard() {
            return loop.steady() - frames.silentNanos();
        }

        @Override
        public void reset() {
            if (links.remove(inbox, this)) {
                frames.close();
                silence.cancel();
                waiting.forEach(frame -> account.shared().memory().charge(-frame.bytes()));
                waiting.clear();
                if (begun) {
                    handler.closed(this);
                }
            }
        }
    }
}
