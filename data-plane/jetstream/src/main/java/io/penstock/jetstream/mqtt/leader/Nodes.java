package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Loss;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.mqtt.link.LinkServer;
import io.penstock.jetstream.mqtt.link.Peer;
import io.penstock.jetstream.mqtt.wire.Reply;
import io.penstock.jetstream.mqtt.wire.Request;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.protocol.binary.ByteReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Dispatches the requests of the nodes' links, and detaches the sessions of a node that stays away. */
final class Nodes implements LinkServer.Handler {
    private static final long MAX_ABSENCE_NANOS = 15_000_000_000L;
    private static final int SESSIONS_PER_SLICE = 128;

    /** @param attaching for each connection whose attach is unanswered, the requests that came after it */
    private record Link(WaitList room, Map<Long, List<Runnable>> attaching) {}

    private final QueueContext queue;
    private final Connections connections;
    private final Map<Peer, Link> links = new HashMap<>();
    /** For each node that has sessions to resume, what cancels its deadline. */
    private final Map<String, Runnable> awaited = new HashMap<>();

    Nodes(QueueContext queue, Connections connections) {
        this.queue = queue;
        this.connections = connections;
    }

    void start() {
        queue.table().nodes().forEach(node -> await(node, MAX_ABSENCE_NANOS));
    }

    @Override
    public void opened(Peer peer) {
        links.put(peer, new Link(new WaitList(queue.stream(), peer::hasRoom), new HashMap<>()));
    }

    @Override
    public void drained(Peer peer) {
        Link link = links.get(peer);
        if (link != null) {
            link.room.wake();
        }
    }

    @Override
    public void closed(Peer peer) {
        links.remove(peer);
        inSlices(connections.takeAll(peer).iterator(), connections::close);
        await(
                peer.node(),
                peer.lastHeard()
                        + MAX_ABSENCE_NANOS
                        - queue.stream().group().loop().steady());
    }

    private void await(String node, long nanos) {
        Runnable cancel = queue.later(nanos, () -> {
            awaited.remove(node);
            queue.stream()
                    .afterPending(() -> inSlices(
                            queue.table().ownedBy(node).iterator(), id -> connections.detachIfAbandoned(id, node)));
        });
        Runnable cancelEarlier = awaited.put(node, cancel);
        if (cancelEarlier != null) {
            cancelEarlier.run();
        }
    }

    private <T> void inSlices(Iterator<T> items, Consumer<T> action) {
        queue.account().inSlices(() -> queue.isOpen() && Slices.step(items, SESSIONS_PER_SLICE, action, () -> {}));
    }

    @Override
    public void request(Peer peer, ByteReader body, Consumer<byte[]> reply) {
        if (queue.isOpen()) {
            dispatch(peer, links.get(peer), Request.decode(body), answer -> reply.accept(answer.encode()));
        }
    }

    private void dispatch(Peer peer, Link link, Request request, Consumer<Reply> reply) {
        long number = request.connection();
        if (link.attaching.containsKey(number)) {
            link.attaching.get(number).add(() -> dispatch(peer, link, request, reply));
            return;
        }
        Connection connection = connections.get(peer, number);
        switch (request) {
            case Request.Connect connect -> {
                link.attaching.put(number, new ArrayList<>());
                connections.attach(new Recipient(peer, link.room, number), connect, answer -> {
                    reply.accept(answer);
                    link.attaching.remove(number).forEach(Runnable::run);
                });
            }
            case Request.Resume resume ->
                reply.accept(connections.resume(new Recipient(peer, link.room, number), resume));
            case Request.Count(Loss loss, long messages) ->
                queue.propose(
                        new MqttRecord.Dropped(MqttDrop.valueOf(loss.name()), messages),
                        _ -> reply.accept(Replies.DONE));
            case Request _ when connection == null -> reply.accept(Replies.DETACHED);
            case Request.Publish publish -> connection.publish(publish, reply);
            case Request.Ack ack ->
                connection.outbox().acknowledge(ack.sent(), ack.kind(), () -> reply.accept(Replies.DONE));
            case Request.Release release -> connection.release(release.packetId(), reply);
            case Request.Subscribe subscribe -> connection.subscribe(subscribe, reply);
            case Request.Unsubscribe unsubscribe -> connection.unsubscribe(unsubscribe.filters(), reply);
            case Request.DropWill _ -> connection.dropWill(reply);
            case Request.Detach detach -> connections.detach(connection, detach, reply);
        }
    }
}
