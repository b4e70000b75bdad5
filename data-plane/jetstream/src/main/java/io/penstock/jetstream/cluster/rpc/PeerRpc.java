package io.penstock.jetstream.cluster.rpc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.link.VersionRange;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and answers {@link PeerRequest}s. Handlers and replies run on the control loop; a request to this node itself
 * calls its handler directly. Large messages are encoded and decoded in the background.
 */
public final class PeerRpc {
    private static final Logger LOG = LoggerFactory.getLogger(PeerRpc.class);
    private static final String CHANNEL = "metadata";
    private static final int LARGE_BYTES = 16 * 1024;
    /** So many accounts or streams make a message large. */
    private static final int LARGE_ENTRIES = 256;
    /** So many stream infos make a message large. */
    private static final int LARGE_INFOS = 16;

    private static final PeerRequest.Empty EMPTY = new PeerRequest.Empty();

    /** Answers one kind of request, now or later on the control loop. */
    public interface Handler<Q, R> {
        void handle(String peer, Q request, Consumer<R> reply);
    }

    private final String self;
    private final PeerLinks links;
    private final GroupLoop loop;
    private final Executor background;
    private final Map<Verb, Handler<PeerRequest<?>, Object>> handlers = new EnumMap<>(Verb.class);

    public PeerRpc(String self, PeerLinks links, GroupLoop loop, Executor background) {
        this.self = self;
        this.links = links;
        this.loop = loop;
        this.background = background;
    }

    // --- answering ------------------------------------------------------------------------------------------------

    /** Sets the handler of one kind of request; before {@link #serve}. */
    public <R, Q extends PeerRequest<R>> void onRequest(Class<Q> type, Handler<Q, R> handler) {
        handlers.put(Verb.of(type), (peer, request, reply) -> handler.handle(peer, type.cast(request), reply::accept));
    }

    /** Sets the handler of one kind of notice, which is given the sender; before {@link #serve}. */
    public <Q extends PeerRequest.Notice> void onNotice(Class<Q> type, BiConsumer<String, Q> handler) {
        onRequest(type, (peer, notice, reply) -> {
            handler.accept(peer, notice);
            reply.accept(EMPTY);
        });
    }

    /**
     * Begins to answer.
     *
     * @param linkChanged runs on the control loop when a link comes or goes
     */
    public void serve(Runnable linkChanged) {
        links.serve(CHANNEL, incoming -> run(incoming.payload().length > LARGE_BYTES, () -> receive(incoming)));
        links.addListener(new PeerLinks.Listener() {
            @Override
            public void up(String peer) {
                loop.execute(linkChanged);
            }

            @Override
            public void down(String peer) {
                loop.execute(linkChanged);
            }

            @Override
            public void refused(String peer) {
                // The link was down before.
            }
        });
    }

    private void receive(PeerLinks.Request incoming) {
        try {
            PeerRequest<?> request = Verb.decode(incoming.payload());
            loop.execute(() -> answer(incoming, request));
        } catch (UncheckedIOException e) {
            incoming.fail("not a request: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            incoming.fail(e.getMessage());
        }
    }

    private void answer(PeerLinks.Request incoming, PeerRequest<?> request) {
        assert OnLoop.check(loop);
        Verb verb = Verb.of(request.getClass());
        Handler<PeerRequest<?>, Object> handler = handlers.get(verb);
        if (handler == null) {
            incoming.fail("nobody answers " + verb.wireName());
            return;
        }
        try {
            handler.handle(
                    incoming.peer(),
                    request,
                    reply -> run(isLarge(reply), () -> incoming.reply(JetStreamJson.write(reply))));
        } catch (RuntimeException e) {
            LOG.error("request {} of {} failed", verb.wireName(), incoming.peer(), e);
            incoming.fail(String.valueOf(e.getMessage()));
        }
    }

    // --- asking ---------------------------------------------------------------------------------------------------

    /** The version of the peer protocol that a node has in common with this one; 0 without a link. Any thread. */
    public int version(String peer) {
        return peer.equals(self) ? VersionRange.SUPPORTED.highest() : links.version(peer);
    }

    /**
     * Asks a node.
     *
     * @param done gets the reply, or null and the reason why there is none
     */
    public <R> void ask(String peer, PeerRequest<R> request, Duration timeout, BiConsumer<R, Throwable> done) {
        assert OnLoop.check(loop);
        if (peer.equals(self)) {
            askSelf(request, reply -> done.accept(reply, null));
        } else {
            var _ = links.request(peer, CHANNEL, Verb.encode(request), timeout).whenComplete((bytes, failure) -> {
                if (failure == null) {
                    run(bytes.length > LARGE_BYTES, () -> deliver(request, bytes, done));
                } else {
                    loop.execute(() -> done.accept(null, failure));
                }
            });
        }
    }

    @SuppressWarnings("unchecked") // A handler is registered with the reply type of its request.
    private <R> void askSelf(PeerRequest<R> request, Consumer<R> done) {
        handlers.get(Verb.of(request.getClass())).handle(self, request, reply -> done.accept((R) reply));
    }

    private <R> void deliver(PeerRequest<R> request, byte[] bytes, BiConsumer<R, Throwable> done) {
        try {
            R reply = Verb.decodeReply(request, bytes);
            loop.execute(() -> done.accept(reply, null));
        } catch (UncheckedIOException e) {
            loop.execute(() -> done.accept(null, e));
        }
    }

    /** Asks these nodes; {@code done} gets the replies that came in time, by node. */
    public <R> void askAll(
            Collection<String> peers, PeerRequest<R> request, Duration timeout, Consumer<Map<String, R>> done) {
        Map<String, R> replies = new TreeMap<>();
        Set<String> open = new HashSet<>(peers);
        if (open.isEmpty()) {
            done.accept(replies);
        }
        for (String peer : peers) {
            ask(peer, request, timeout, (reply, failure) -> {
                if (reply != null) {
                    replies.put(peer, reply);
                }
                open.remove(peer);
                if (open.isEmpty()) {
                    done.accept(replies);
                }
            });
        }
    }

    /** Sends a notice, which may get lost. Nothing happens when {@code peer} is empty. */
    public void tell(String peer, PeerRequest.Notice notice) {
        assert OnLoop.check(loop);
        if (peer.equals(self)) {
            askSelf(notice, reply -> {});
        } else if (!peer.isEmpty()) {
            send(List.of(peer), notice);
        }
    }

    /** Sends a notice to all linked peers. */
    public void tellAll(PeerRequest.Notice notice) {
        send(linked(), notice);
    }

    private void send(Collection<String> peers, PeerRequest.Notice notice) {
        run(isLarge(notice), () -> {
            byte[] bytes = Verb.encode(notice);
            peers.forEach(peer -> links.send(peer, CHANNEL, bytes));
        });
    }

    // --- links ----------------------------------------------------------------------------------------------------

    /** Whether a node is this one, or linked to it. Any thread. */
    public boolean online(String node) {
        return node.equals(self) || links.up(node);
    }

    /** Whether a node is online and its link is not quiet. */
    public boolean hears(String node) {
        return node.equals(self) || (links.up(node) && !links.quiet(node));
    }

    /** Whether a node's process is known to be gone. */
    public boolean stopped(String node) {
        return links.stopped(node);
    }

    /** The peers there is a link to. Any thread. */
    public SortedSet<String> linked() {
        SortedSet<String> linked = new TreeSet<>(links.peers());
        linked.removeIf(peer -> !links.up(peer));
        return linked;
    }

    private static boolean isLarge(Object message) {
        return switch (message) {
            case NodeStatus status -> status.entries() > LARGE_ENTRIES;
            case PeerRequest.StatusUpdate update -> isLarge(update.status());
            case PeerRequest.QuotaCountReply count ->
                count.led().size() + count.followed().size() > LARGE_ENTRIES;
            case NodeLoad load ->
                load.groups().stream().mapToInt(group -> group.streams().size()).sum() > LARGE_ENTRIES;
            case ObjectNode infos -> infos.size() > LARGE_INFOS;
            default -> false;
        };
    }

    private void run(boolean large, Runnable task) {
        if (large) {
            background.execute(task);
        } else {
            task.run();
        }
    }
}
