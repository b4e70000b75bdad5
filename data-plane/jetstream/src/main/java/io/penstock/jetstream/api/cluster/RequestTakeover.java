package io.penstock.jetstream.api.cluster;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.api.cluster.SkippedRequests.Entry;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.time.ClusterTimeouts;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Lets a new leader answer the requests that arrived between two leaders. Every node hears every request and briefly keeps
 * those that it skips. The new leader runs one only after all other nodes confirm that they skipped it too, so no request
 * runs twice. Owned by the control loop.
 *
 * <p>A request that changes something gets 10008 once it is 1.5 s old, because its client may have timed out and gone
 * on. A request that was interrupted after it began, such
 * as a sliced purge, gets 10008.
 *
 * <p>For 5 s after a node is lost, it may have run any kept request. Only {@link RepeatableRequests} that arrived from
 * about that moment on are then taken over, and their clients may get a second answer.
 *
 * <p>A new leader runs each kept purge of an upload's chunks without asking, because a put waits until its deadline if the
 * last leader took its purge and did not answer.
 */
public final class RequestTakeover {
    /** The default timeout of most clients. */
    private static final long MAX_AGE_NANOS = 5_000_000_000L;

    /** A put has no timeout of its own for its purge. */
    private static final long MAX_PURGE_AGE_NANOS = 20_000_000_000L;

    /** Below the shortest default timeout of a client: a late purge would delete what its client has published since. */
    private static final long MAX_CHANGE_AGE_NANOS = 1_500_000_000L;

    /** A node may not have answered what arrived so long before it was lost. */
    private static final long UNANSWERED_NANOS = 100_000_000L;

    private static final long QUIET_NANOS = ClusterTimeouts.LINK_QUIET_MILLIS * 1_000_000L;
    private static final long MIN_PAUSE_NANOS = 5_000_000L;
    private static final long MAX_PAUSE_NANOS = 500_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The questions about one account. They are repeated, because a peer may skip a request later than this node. */
    private static final class Poll {
        long pause;

        /** Null while a question is in flight. */
        GroupLoop.Timer timer;
    }

    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final GroupLoop loop;
    private final String self;
    private final SkippedRequests skipped = new SkippedRequests();
    private final Map<String, Poll> polls = new HashMap<>();
    private final Set<String> waking = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> offlineSince = new HashMap<>();

    /** By member, the last step at which its link was up and not quiet. */
    private final Map<String, Long> lastHeard = new HashMap<>();

    public RequestTakeover(GroupHosts hosts, MetaMachine machine, PeerRpc rpc, String self) {
        this.machine = machine;
        this.rpc = rpc;
        this.loop = hosts.control().loop();
        this.self = self;
        rpc.onRequest(PeerRequest.Skipped.class, (peer, question, reply) -> reply.accept(confirm(question)));
        hosts.accounts().watchStreams((account, stream) -> streamsChanged(account));
    }

    /** Keeps a request that had no effect and got no answer on this node. */
    void skip(ApiCall call) {
        if (call.reply() != null) {
            skipped.add(call, RepeatableRequests.purgesChunks(call) ? generationOf(call) : SkippedRequests.NO_BUCKET);
            if (isOurs(call)) {
                wake(call.account().name());
            }
        }
    }

    private long generationOf(ApiCall call) {
        String name = ApiSubjects.leaderOf(call.subject());
        StreamAssignment stream =
                name == null ? null : machine.state().stream(call.account().name(), name);
        return stream == null ? SkippedRequests.NO_BUCKET : stream.generation();
    }

    /** Drops the request with this one's fingerprint. */
    void forget(ApiCall call) {
        String account = call.account().name();
        if (call.reply() != null && skipped.accounts().contains(account)) {
            skipped.remove(skipped.get(account, SkippedRequests.fingerprint(call)));
        }
    }

    /** This node may have become responsible for requests of the account. Any thread. */
    public void streamsChanged(String account) {
        if (skipped.accounts().contains(account) && waking.add(account)) {
            loop.schedule(0, () -> {
                waking.remove(account);
                wake(account);
            });
        }
    }

    public void leadsMetadata() {
        skipped.accounts().forEach(this::wake);
    }

    /** Expires requests and notes which nodes are offline. */
    public void step() {
        long now = loop.steady();
        skipped.removeHeardBefore(now - MAX_AGE_NANOS, now - MAX_PURGE_AGE_NANOS);
        List<String> offline = machine.state().members().stream()
                .filter(node -> !rpc.online(node))
                .toList();
        offlineSince.keySet().retainAll(offline);
        offline.forEach(node -> offlineSince.putIfAbsent(node, now));
        lastHeard.keySet().retainAll(machine.state().members());
        machine.state().members().stream().filter(rpc::hears).forEach(node -> lastHeard.put(node, now));
        if (!offline.isEmpty() && machine.leading()) {
            List.copyOf(skipped.accounts()).forEach(account -> refuseOfflinePurges(account, now));
        }
    }

    /** A bucket whose only node is lost gets no new leader. A purge that came later has usually been refused already. */
    private void refuseOfflinePurges(String account, long now) {
        for (Entry entry : List.copyOf(skipped.of(account))) {
            ApiCall call = entry.call;
            StreamAssignment bucket = entry.bucket == SkippedRequests.NO_BUCKET
                    ? null
                    : machine.state().stream(account, ApiSubjects.leaderOf(call.subject()));
            Long since = bucket == null ? null : offlineSince.get(SoloNames.node(bucket.group()));
            if (since != null
                    && (call.heard() <= since || now - call.heard() > MAX_AGE_NANOS)
                    && skipped.remove(entry)
                    && call.account().client() != null) {
                Responder.error(call, ResponseTypes.of(call.subject()), JsError.STREAM_OFFLINE.of());
            }
        }
    }

    /** The members that may have run a kept request: all but those that went offline before it arrived. */
    private List<String> witnesses() {
        long now = loop.steady();
        return machine.state().members().stream()
                .filter(node -> rpc.online(node) || now - offlineSince.getOrDefault(node, now) <= MAX_AGE_NANOS)
                .toList();
    }

    private boolean isOurs(ApiCall call) {
        // The checks against other regions do not outlast a change of leader.
        if (call.scope().isChecked() || isExpired(call)) {
            return false;
        }
        String stream = ApiSubjects.leaderOf(call.subject());
        if (stream == null) {
            return machine.leading();
        }
        return call.account().context().shared().directory().get(stream) != null
                || (machine.leading() && machine.state().stream(call.account().name(), stream) == null);
    }

    private boolean isExpired(ApiCall call) {
        long age = loop.steady() - call.heard();
        return age > MAX_AGE_NANOS && (age > MAX_PURGE_AGE_NANOS || !RepeatableRequests.purgesChunks(call));
    }

    private void wake(String account) {
        Poll poll = polls.computeIfAbsent(account, _ -> new Poll());
        boolean isNew = poll.pause == 0;
        boolean backedOff = poll.timer != null && poll.pause > MIN_PAUSE_NANOS;
        poll.pause = MIN_PAUSE_NANOS;
        if (backedOff) {
            poll.timer.cancel();
        }
        if (isNew || backedOff) {
            poll.timer = loop.schedule(poll.pause, () -> ask(account, poll));
        }
    }

    private void ask(String account, Poll poll) {
        poll.timer = null;
        poll.pause = Math.min(2 * poll.pause, MAX_PAUSE_NANOS);
        for (Entry entry : List.copyOf(skipped.of(account))) {
            // A bucket that was restored since may hold those chunks again.
            if (entry.bucket != SkippedRequests.NO_BUCKET
                    && entry.bucket == generationOf(entry.call)
                    && isOurs(entry.call)
                    && skipped.remove(entry)) {
                run(entry.call.heardAt(loop.steady()));
            }
        }
        List<Entry> ours = skipped.of(account).stream()
                .filter(entry -> isOurs(entry.call))
                .sorted(Comparator.comparingLong(entry -> entry.call.heard()))
                .toList();
        if (ours.isEmpty()) {
            polls.remove(account);
            return;
        }
        ours.forEach(entry -> entry.claimed = true);
        List<String> witnesses = witnesses();
        List<String> peers = witnesses.stream()
                .filter(node -> !node.equals(self) && rpc.hears(node))
                .toList();
        OptionalLong lostAt = witnesses.stream()
                .filter(node -> !node.equals(self) && !peers.contains(node))
                .mapToLong(this::lostAt)
                .min();
        List<Long> fingerprints = ours.stream().map(entry -> entry.fingerprint).toList();
        rpc.askAll(peers, new PeerRequest.Skipped(account, fingerprints, witnesses), TIMEOUT, replies -> {
            ours.forEach(entry -> entry.claimed = false);
            if (replies.size() == peers.size()) {
                List<Entry> confirmed = ours.stream()
                        .filter(entry -> replies.values().stream()
                                .allMatch(reply -> reply.requests().contains(entry.fingerprint)))
                        .toList();
                takeOver(account, confirmed, lostAt);
            }
            poll.timer = loop.schedule(poll.pause, () -> ask(account, poll));
        });
    }

    /** @param lostAt present if a node that could not confirm may have run the requests */
    private void takeOver(String account, List<Entry> confirmed, OptionalLong lostAt) {
        if (lostAt.isEmpty()) {
            for (Entry entry : confirmed) {
                if (skipped.remove(entry)) {
                    runOrRefuse(entry.call);
                }
            }
            return;
        }
        RepeatableRequests repeatable = new RepeatableRequests(skipped.of(account));
        for (Entry entry : confirmed) {
            if (entry.call.heard() >= lostAt.getAsLong() - UNANSWERED_NANOS
                    && repeatable.contains(entry.call)
                    && skipped.remove(entry)) {
                run(entry.call.heardAt(loop.steady()));
            }
        }
    }

    /** The earliest time at which a node that is not heard can have stopped. */
    private long lostAt(String node) {
        return lastHeard.getOrDefault(node, loop.steady()) - (rpc.online(node) ? QUIET_NANOS : 0);
    }

    private void runOrRefuse(ApiCall call) {
        long now = loop.steady();
        if (ApiSubjects.onlyReads(call.subject()) || now - call.heard() <= MAX_CHANGE_AGE_NANOS) {
            run(call.heardAt(now));
        } else if (call.account().client() != null) {
            Responder.error(call, ResponseTypes.of(call.subject()), JsError.CLUSTER_NOT_AVAIL.of());
        }
    }

    private static void run(ApiCall call) {
        if (call.isPart()) {
            // The account's queue may be paused by the request that waits for this part.
            call.account().host().execute(() -> call.account().requests().answer(call));
        } else {
            call.account().requests().submit(call);
        }
    }

    private PeerRequest.SkippedReply confirm(PeerRequest.Skipped question) {
        if (!question.witnesses().containsAll(witnesses())) {
            return new PeerRequest.SkippedReply(Set.of());
        }
        return new PeerRequest.SkippedReply(question.requests().stream()
                .map(fingerprint -> skipped.get(question.account(), fingerprint))
                .filter(entry -> entry != null && !entry.claimed && !isExpired(entry.call))
                .map(entry -> entry.fingerprint)
                .collect(Collectors.toSet()));
    }
}
