package io.penstock.jetstream.mqtt.link;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends requests in order to whichever node leads a stream. After a lost frame or a change of leader it opens a new link
 * and repeats the unanswered ones, so they must be safe to repeat. An idle client holds no subscription or timer. Owned by
 * the account context's loop.
 */
public final class LinkClient {
    /** Bounds the requests that the leader has and has not answered. */
    private static final long MAX_WINDOW_BYTES = 2 << 20;
    /** Bounds all unanswered requests; see {@link #isFull}. */
    private static final long MAX_HELD_BYTES = 64 << 20;

    private static final int CALL_OVERHEAD_BYTES = 256;
    private static final long TICK_NANOS = 500_000_000L;
    private static final long MIN_SEARCH_NANOS = 10_000_000L;
    private static final long MAX_SEARCH_NANOS = 200_000_000L;
    private static final long MAX_SILENCE_NANOS = 5_000_000_000L;
    private static final long MAX_IDLE_NANOS = 10_000_000_000L;

    /** Hears what is not a reply. */
    public interface Listener {
        /** Whether the link must stay open without requests. */
        default boolean isNeeded() {
            return false;
        }

        /** Called repeatedly while no leader is known, if a request waits or the link is needed. */
        default void searching() {}

        /** A new link is open. Requests made in this call go first, and are dropped unanswered if the link closes. */
        default void opened() {}

        default void pushed(ByteReader message) {}
    }

    private static final class Call {
        private final byte[] body;
        private final long deadline;
        private final BooleanSupplier wanted;
        /** Null once it was called. */
        private Consumer<ByteReader> done;

        /** Whether it is sent again on the next link. */
        private boolean repeated = true;

        Call(byte[] body, long deadline, BooleanSupplier wanted, Consumer<ByteReader> done) {
            this.wanted = wanted;
            this.body = body;
            this.deadline = deadline;
            this.done = done;
        }

        long bytes() {
            return (long) body.length + CALL_OVERHEAD_BYTES;
        }

        void finish(ByteReader reply) {
            Consumer<ByteReader> waiter = done;
            done = null;
            if (waiter != null) {
                waiter.accept(reply);
            }
        }
    }

    private final AccountContext account;
    private final GroupLoop loop;
    private final Listener listener;
    private final String subject;
    private final String inbox;
    private final String node;
    private final ArrayDeque<Call> unsent = new ArrayDeque<>();

    /** By request id. A call that timed out stays until its reply, because the leader still holds it. */
    private final LinkedHashMap<Long, Call> sent = new LinkedHashMap<>();

    /** Null while no link is open. */
    private FrameStream frames;

    /** Null while idle. */
    private GroupLoop.Timer tick;

    private GroupLoop.Timer search;
    private InternalClient subscribedWith;
    private InternalSubscription subscription;
    private long searchPause = MIN_SEARCH_NANOS;
    private long links;
    private long requests;
    private long windowBytes;
    private long heldBytes;
    private long lastUsed;

    public LinkClient(AccountContext account, String stream, Listener listener) {
        this.account = account;
        this.loop = account.loopContext().loop();
        this.listener = listener;
        String id = Advisories.id(account.loopContext().random()) + Long.toString(loop.now(), 36);
        this.subject = Frame.PREFIX + stream;
        this.inbox = Frame.PREFIX + id;
        this.node = account.loopContext().options().serverName() + "/" + id;
    }

    /** See {@link Peer#node}. */
    public String node() {
        return node;
    }

    public boolean isOpen() {
        return frames != null;
    }

    /** Whether so much is unanswered that callers must refuse further messages. */
    public boolean isFull() {
        return heldBytes >= MAX_HELD_BYTES || (heldBytes >= MAX_WINDOW_BYTES && account.memoryRefusal(0) != null);
    }

    /** @param done gets the reply in a later turn, or null after the timeout, when the outcome is unknown */
    public void ask(byte[] request, long timeoutNanos, Consumer<ByteReader> done) {
        ask(request, timeoutNanos, () -> true, done);
    }

    /** @param wanted asked each time the request is to be sent; if false, the request is dropped without an answer */
    public void ask(byte[] request, long timeoutNanos, BooleanSupplier wanted, Consumer<ByteReader> done) {
        assert OnLoop.check(loop);
        lastUsed = loop.steady();
        Call call = new Call(request, lastUsed + timeoutNanos, wanted, done);
        hold(call.bytes());
        unsent.add(call);
        if (tick == null) {
            tick = loop.schedule(TICK_NANOS, this::tick);
            search = loop.schedule(0, this::search);
        }
        sendWaiting();
    }

    private void hold(long bytes) {
        heldBytes += bytes;
        account.shared().memory().charge(bytes);
    }

    private void sendWaiting() {
        while (frames != null && windowBytes < MAX_WINDOW_BYTES && !unsent.isEmpty()) {
            Call call = unsent.remove();
            if (call.done == null || !call.wanted.getAsBoolean()) {
                hold(-call.bytes());
            } else {
                sent.put(++requests, call);
                windowBytes += call.bytes();
                frames.add(requests, call.body);
            }
        }
    }

    private void search() {
        subscribe(account.client());
        send(Frame.begin(Frame.Kind.HELLO, 0, links + 1, 0)
                .text(account.loopContext().options().region()));
        searchLater();
        // Listeners create a missing stream. Without a need, that would undo a deletion or take a restore's place.
        if (isInUse()) {
            listener.searching();
        }
    }

    private boolean isInUse() {
        return heldBytes > 0 || listener.isNeeded();
    }

    private void searchLater() {
        search = loop.schedule(searchPause, this::search);
        searchPause = Math.min(2 * searchPause, MAX_SEARCH_NANOS);
    }

    private void send(ByteWriter frame) {
        account.send(subject, inbox, Headers.NONE, frame.toBytes());
    }

    /** @param client null to unsubscribe */
    private void subscribe(InternalClient client) {
        if (Objects.equals(client, subscribedWith)) {
            return;
        }
        if (subscribedWith != null) {
            subscription.close();
        }
        subscribedWith = client;
        if (client != null) {
            subscription = client.subscribe(inbox, message -> {
                Frame frame = Frame.read(message);
                if (frame != null) {
                    loop.execute(() -> receive(frame));
                }
            });
        }
    }

    private void receive(Frame frame) {
        assert OnLoop.check(loop);
        if (frame.kind() == Frame.Kind.OFFER) {
            if (tick != null && frames == null && frame.link() == links + 1) {
                open(frame.leader());
            }
        } else if (frames != null && frames.owns(frame)) {
            if (frame.kind() == Frame.Kind.DATA && frames.accept(frame)) {
                read(frame);
            } else {
                reopen();
            }
        }
    }

    private void open(long leader) {
        search.cancel();
        send(Frame.begin(Frame.Kind.OPEN, leader, ++links, 0).text(node));
        List<Call> unanswered = List.copyOf(unsent);
        unsent.clear();
        listener.opened();
        unsent.forEach(call -> call.repeated = false);
        unsent.addAll(unanswered);
        frames = new FrameStream(account, inbox, subject, leader, links);
        sendWaiting();
    }

    private void read(Frame frame) {
        while (frames != null && frame.body().hasMore()) {
            long id = frame.body().varint();
            ByteReader block = frame.nextBlock();
            if (id == Frame.PUSH) {
                listener.pushed(block);
            } else if (sent.containsKey(id)) {
                Call call = sent.remove(id);
                searchPause = MIN_SEARCH_NANOS;
                windowBytes -= call.bytes();
                hold(-call.bytes());
                call.finish(block);
            }
        }
        sendWaiting();
    }

    private void reopen() {
        closeLink();
        searchLater();
    }

    private void closeLink() {
        if (frames != null) {
            frames.close();
            frames = null;
        }
        sent.sequencedValues().reversed().forEach(unsent::addFirst);
        sent.clear();
        unsent.stream().filter(call -> !call.repeated).forEach(call -> call.done = null);
        windowBytes = 0;
    }

    private void tick() {
        assert OnLoop.check(loop);
        if (!isInUse() && (frames == null || loop.steady() - lastUsed > MAX_IDLE_NANOS)) {
            close();
            return;
        }
        tick = loop.schedule(TICK_NANOS, this::tick);
        if (frames != null && frames.silentNanos() > MAX_SILENCE_NANOS) {
            reopen();
        } else if (frames != null) {
            frames.ping();
        }
        expire(loop.steady());
    }

    private void expire(long now) {
        List<Call> late = new ArrayList<>();
        sent.values().stream().filter(call -> call.deadline <= now).forEach(late::add);
        unsent.stream().filter(call -> call.deadline <= now).forEach(call -> {
            late.add(call);
            hold(-call.bytes());
        });
        unsent.removeIf(call -> call.deadline <= now);
        late.forEach(call -> call.finish(null));
    }

    /** Closes the link and fails the unanswered requests. A further request opens another. */
    public void close() {
        if (tick != null) {
            tick.cancel();
            tick = null;
            search.cancel();
            searchPause = MIN_SEARCH_NANOS;
            closeLink();
            subscribe(null);
            expire(Long.MAX_VALUE);
        }
    }
}
