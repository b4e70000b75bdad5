package io.penstock.jetstream.host;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.Resent;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.AccountStreams;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.RetentionPolicy;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Takes one account's API requests on one loop: answers them there in order, or forwards them to the loop that has their
 * stream. Accounts take turns because each one drains its queue for a short time only. Owned by the loop, but for {@link
 * #submit}.
 */
public final class RequestRouter {
    private static final int CALLS_PER_TURN = 64;
    private static final long TURN_NANOS = 1_000_000L;

    /** Bounds the requests that wait for the log, which all run in the turn that applies its entry. */
    private static final int MAX_WAITING_COST = 256;

    /** What a request counts for; a pull or a direct get counts one. */
    private static final int REQUEST_COST = 8;

    /** A large body counts more, so that requests with long lists run in turns of their own. */
    private static final int BYTES_PER_COST = 256;

    /** Requests overtake a request for information that came at most this much earlier. */
    private static final long INFO_LAG_NANOS = 100_000_000L;

    /** Bounds the requests that run in slices. While so many are under way, the others stay in their queue. */
    private static final int MAX_SLICED_REQUESTS = 16;

    /** Bounds the requests that read the archive without counting as sliced requests. */
    private static final int MAX_PARKED_REQUESTS = 64;

    private final GroupHosts hosts;
    private final AccountStreams streams;
    private final AccountContext account;
    private final GroupLoop loop;
    private final Consumer<ApiCall> api;
    private final ApiQueue requests;

    /** Requests for information, which wait behind the others. */
    private final ApiQueue infos;

    private final RequestRefusals refusals;
    private final AtomicBoolean draining = new AtomicBoolean();
    private int waitingCost;
    private int waitingResent;
    private int pauses;
    private int sliced;
    private int parked;
    private boolean archiveFailing;

    /** Publishes and acks that reached the node before this moment have their outcome. */
    private long writesSettledAt = Long.MIN_VALUE;

    RequestRouter(GroupHosts hosts, int loopIndex, AccountStreams streams, Consumer<ApiCall> api) {
        this.hosts = hosts;
        this.streams = streams;
        this.account = streams.context();
        this.loop = account.loopContext().loop();
        this.api = api;
        JetStreamOptions options = account.loopContext().options();
        this.requests = new ApiQueue(account, "requests-" + loopIndex, options.requestQueueLimit());
        this.infos = new ApiQueue(account, "infos-" + loopIndex, options.infoQueueLimit());
        this.refusals = new RequestRefusals(hosts, account);
    }

    /** Queues a request. One that the server itself waits for is never refused. Any thread. */
    public void submit(ApiCall call) {
        ApiQueue queue = queueOf(call);
        if (queue.hasRoomFor(call) || call.isPart() || call.answered() != null) {
            queue.add(call);
            wake();
        } else {
            refusals.refuse(call);
        }
    }

    /** Pauses the sender of a request if too many of its kind wait here. On the sender's thread. */
    void slowDown(ApiCall call, InboundMessage message) {
        queueOf(call).slowDown(message, hosts.groups().pauses());
    }

    private ApiQueue queueOf(ApiCall call) {
        return ApiSubjects.asksForInfo(call.subject()) ? infos : requests;
    }

    /** Lets the account's further requests wait in their queue until {@link #resume}. Pauses add up. */
    public void pause() {
        pauses++;
    }

    public void resume() {
        pauses--;
        wake();
    }

    /** A request that may take several turns has begun. */
    public void began() {
        sliced++;
    }

    public void ended() {
        if (sliced-- == MAX_SLICED_REQUESTS) {
            wake();
        }
    }

    /** Lets the queue pass a begun request that waits for the archive; false when too many do. */
    public boolean park() {
        if (parked == MAX_PARKED_REQUESTS) {
            return false;
        }
        parked++;
        ended();
        return true;
    }

    /** Takes the place of {@link #ended} for a parked request. */
    public void endedParked() {
        parked--;
    }

    /** Whether the last fetch for a request failed. */
    public boolean archiveFailing() {
        return archiveFailing;
    }

    public void archiveFailing(boolean failing) {
        archiveFailing = failing;
    }

    /** Requests in the queue. Any thread. */
    public int waiting() {
        return requests.size() + infos.size();
    }

    private void wake() {
        if (waiting() > 0 && draining.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    private boolean blocked() {
        return pauses > 0 || sliced >= MAX_SLICED_REQUESTS || waitingCost >= MAX_WAITING_COST;
    }

    private void drain() {
        assert OnLoop.check(loop);
        draining.set(false);
        long start = loop.steady();
        for (int i = 0; i < CALLS_PER_TURN && !blocked() && loop.steady() - start < TURN_NANOS; i++) {
            ApiCall call = nextQueue().poll();
            if (call == null) {
                return;
            }
            route(call);
        }
        if (!blocked()) {
            wake();
        }
    }

    /** Paused senders keep the queue of requests filled, so a request for information does not wait for it to empty. */
    private ApiQueue nextQueue() {
        ApiCall request = requests.peek();
        ApiCall info = infos.peek();
        return request == null || (info != null && request.heard() - info.heard() > INFO_LAG_NANOS) ? infos : requests;
    }

    private void route(ApiCall call) {
        if (call.account().host().isControl()) {
            hosts.catalog().heard(call);
        }
        String name = ApiSubjects.leaderOf(call.subject());
        StreamLeader stream = name == null ? null : streams.stream(name);
        if (stream != null && skipsWrites(stream, call)) {
            answer(call);
        } else if (stream != null && stream.machine().config().retention() != RetentionPolicy.LIMITS) {
            afterAcks(stream, call);
        } else if (stream != null) {
            stream.afterPending(waiting(call));
        } else if (ApiSubjects.followsWrites(call.subject()) && call.heard() >= writesSettledAt) {
            afterAllWrites(call);
        } else {
            answer(call);
        }
    }

    /**
     * Whether a pull is filled from messages that are already stored. Waiting for the log would then only limit its
     * consumer to a few batches in each round trip. A resent pull may cancel others, so it keeps its place among them.
     */
    private boolean skipsWrites(StreamLeader stream, ApiCall call) {
        String consumer = ApiSubjects.pulledConsumer(call.subject());
        return consumer != null
                && waitingResent == 0
                && !isResent(call)
                && stream.ledConsumers().hasBacklogBeyond(consumer, call.body());
    }

    private static boolean isResent(ApiCall call) {
        return ApiSubjects.asksForMessages(call.subject())
                && Resent.parse(Headers.value(call.headers(), Resent.HEADER)) != Resent.NO;
    }

    /** For a stream whose messages go when the log has their acks. */
    private void afterAcks(StreamLeader stream, ApiCall call) {
        if (!ApiSubjects.isDirectGet(call.subject())) {
            afterLoggedAcks(stream, call);
            return;
        }
        // A direct get does not pass the control loop, so earlier acks may still be among this loop's tasks.
        pause();
        loop.execute(() -> {
            resume();
            afterLoggedAcks(stream, call);
        });
    }

    private void afterLoggedAcks(StreamLeader stream, ApiCall call) {
        if (ApiSubjects.needsLoggedAcks(call.subject())) {
            stream.ledConsumers().logGroupProgress();
        }
        stream.afterPending(boundedIfRead(call, waiting(call)));
    }

    private Runnable boundedIfRead(ApiCall call, Runnable answer) {
        return ApiSubjects.onlyReads(call.subject()) ? new BoundedWait(loop, answer) : answer;
    }

    /** Counts a request as waiting for the log, until the returned action answers it. */
    private Runnable waiting(ApiCall call) {
        int cost =
                (ApiSubjects.asksForMessages(call.subject()) ? 1 : REQUEST_COST) + call.body().length / BYTES_PER_COST;
        int resent = isResent(call) ? 1 : 0;
        waitingCost += cost;
        waitingResent += resent;
        return () -> {
            boolean wasBlocked = blocked();
            waitingCost -= cost;
            waitingResent -= resent;
            if (wasBlocked) {
                wake();
            }
            answer(call);
        };
    }

    private void afterAllWrites(ApiCall call) {
        long start = loop.steady();
        pause();
        Runnable answer = boundedIfRead(call, () -> {
            resume();
            answer(call);
        });
        hosts.afterPending(
                account.name(),
                ApiSubjects.stream(call.subject()),
                () -> loop.execute(() -> {
                    writesSettledAt = Math.max(writesSettledAt, start);
                    answer.run();
                }));
    }

    /** Answers a request now, or forwards it when its stream is on another loop. */
    public void answer(ApiCall call) {
        assert OnLoop.check(loop);
        GroupHost owner = owner(call);
        if (owner != call.account().host()) {
            call.continueOn(owner, moved -> moved.account().requests().submit(moved));
        } else if (account.client() != null) {
            api.accept(call);
        }
    }

    private GroupHost owner(ApiCall call) {
        String name = ApiSubjects.leaderOf(call.subject());
        if (name == null) {
            return hosts.control();
        }
        if (streams.stream(name) != null || ApiSubjects.asksForMessages(call.subject())) {
            return call.account().host();
        }
        StreamDirectory.Entry entry = account.shared().directory().get(name);
        return entry == null ? hosts.control() : hosts.byIndex(entry.loop());
    }
}
