package io.penstock.jetstream.stream.publish;

import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.broker.resend.OpenRequest;
import io.penstock.broker.resend.RequestQueue;
import io.penstock.jetstream.TestingMembers;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A node's real {@link RequestQueue} for the stream S, with simulated routes that delay, keep order and can break. */
final class TestingSender {
    static final String REFUSED = "refused";
    static final String UNCONFIRMED = "unconfirmed";

    /** One request and what its client heard. */
    final class Sent extends OpenRequest {
        final TestingMessage message;
        final boolean isPublish;
        final List<String> answers = new ArrayList<>();

        Sent(RequestId.Kind kind, TestingMessage message) {
            super(kind, kind == RequestId.Kind.BATCH ? Policy.AT_MOST_ONCE : Policy.REPEATABLE, 1);
            this.message = message;
            this.isPublish = kind == RequestId.Kind.PUBLISH;
        }

        @Override
        protected void send(RequestId id) {
            Route used = route;
            repeats += id.repeated() ? 1 : 0;
            used.out.add(() -> cluster.nodes.loop(used.member.name).execute(() -> arrive(used, id)));
        }

        private void arrive(Route used, RequestId id) {
            Consumer<byte[]> back = batch ->
                    used.in.add(() -> queue.answered(AnswerBatch.decode(batch).answers(), cluster.nodes.now()));
            var target = used.member.traffic.leaders.find("A", message.subject());
            var admitted = target == null ? null : target.admit(id, back);
            if (admitted == null) {
                back.accept(AnswerBatch.of(id, AnswerBatch.Outcome.NOT_TAKEN));
            } else {
                admitted.routed(cluster.router.deliverAt(used.member.name, message.with(admitted)));
            }
        }

        @Override
        protected void route() {
            refuse();
        }

        @Override
        protected void refuse() {
            answers.add(REFUSED);
        }

        @Override
        protected boolean awaitsAck() {
            return isPublish;
        }

        @Override
        protected void giveUp() {
            if (awaitsAck()) {
                answers.add(UNCONFIRMED);
            }
        }

        @Override
        protected void answer(byte[] headers, byte[] payload) {
            String text = new String(payload, StandardCharsets.UTF_8);
            answers.add(text.contains("\"err_code\":10008") ? REFUSED : text);
        }
    }

    private record Route(TestingMembers.Member member, ArrayDeque<Runnable> out, ArrayDeque<Runnable> in) {}

    final List<Sent> sent = new ArrayList<>();
    int repeats;
    long held;
    int foundLost;

    /** While set, answers stay on their routes. */
    boolean deaf;

    private final TestingMembers cluster;
    private final String node;
    private final StreamLeaders.Target stream;
    private final RequestQueue queue;
    private final Map<String, Route> routes = new TreeMap<>();
    private StreamLeaders.Leader leader;
    private Route route;

    TestingSender(TestingMembers cluster, String node, long id) {
        this.cluster = cluster;
        this.node = node;
        this.stream = cluster.members.get(node).traffic.leaders.find("A", "S.a");
        this.queue = new RequestQueue(
                new RequestQueue.Sender(id), stream.key().generation(), bytes -> held -= bytes, () -> foundLost++);
    }

    Sent publish(String payload, String... headers) {
        return request(RequestId.Kind.PUBLISH, "S.a", payload, headers);
    }

    Sent request(RequestId.Kind kind, String subject, String payload, String... headers) {
        byte[] data = payload.getBytes(StandardCharsets.UTF_8);
        return request(kind, new TestingMessage(subject, "_INBOX.sender", TestingSimNode.headers(headers), data));
    }

    Sent request(RequestId.Kind kind, TestingMessage message) {
        Sent request = new Sent(kind, message);
        sent.add(request);
        if (!followLeader()) {
            request.route();
            return request;
        }
        held++;
        RequestId id = queue.add(request, cluster.nodes.now());
        if (id != null) {
            request.send(id);
        }
        return request;
    }

    /** Loses what is on the routes. */
    void reconnect() {
        routes.clear();
    }

    /** Loses the requests that are on the routes, which stay open. */
    void dropRequests() {
        routes.values().forEach(each -> each.out.clear());
    }

    void step() {
        followLeader();
        queue.step(cluster.nodes.now());
        routes.forEach((name, each) -> {
            if (name.equals(node) || !cluster.router.isCutOff(name)) {
                deliverSome(each.out);
                if (!deaf) {
                    deliverSome(each.in);
                }
            }
        });
    }

    private void deliverSome(ArrayDeque<Runnable> way) {
        for (int count = cluster.nodes.random().nextInt(way.size() + 1); count > 0; count--) {
            way.remove().run();
        }
    }

    private boolean followLeader() {
        routes.values().removeIf(each -> cluster.members.get(each.member.name) != each.member);
        StreamLeaders.Leader current = stream.leader();
        if (current == null) {
            leader = null;
            return queue.leaderLost(stream.mayGetLeader(), cluster.nodes.now());
        }
        TestingMembers.Member member = cluster.members.get(current.node());
        Route found = member == null
                ? null
                : routes.computeIfAbsent(member.name, _ -> new Route(member, new ArrayDeque<>(), new ArrayDeque<>()));
        if (!current.equals(leader) || !Objects.equals(found, route)) {
            leader = current;
            route = found;
            queue.leaderChanged(found != null, current.term(), cluster.nodes.now());
        }
        return true;
    }
}
