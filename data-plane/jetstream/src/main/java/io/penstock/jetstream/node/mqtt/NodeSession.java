package io.penstock.jetstream.node.mqtt;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Attach;
import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.broker.mqtt.port.SessionListener;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.mqtt.retained.RetainedClient;
import io.penstock.jetstream.mqtt.wire.OpenDeliveries;
import io.penstock.jetstream.mqtt.wire.Push;
import io.penstock.jetstream.mqtt.wire.Reply;
import io.penstock.jetstream.mqtt.wire.Request;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** One connection's requests to its session. The port's methods hand their work to the links' loop, which owns the state. */
final class NodeSession implements MqttSession, AccountLinks.Member {
    private static final String NO_LEADER = "the account's MQTT streams do not answer";
    private static final String NO_CATALOG =
            "cannot tell whether a stream takes this topic: the cluster or one of the account's regions does not answer";

    /** For requests that must arrive, however long the queue has no leader. Open deliveries bound their number. */
    private static final long NO_TIMEOUT = Long.MAX_VALUE / 4;

    /** After this the connection is not resumed any more, and the next leader treats it as lost. */
    private static final long MAX_DETACH_NANOS = 600_000_000_000L;

    private enum State {
        CONNECTING,
        ATTACHED,
        /** The connection has ended, but the leader may still have its attachment. */
        DETACHING,
        ENDED
    }

    private final AccountLinks links;
    private final long connection;
    private final SessionListener listener;
    private final OpenDeliveries deliveries;

    /** Without the will, which only the leader keeps. */
    private final Attach attach;

    private final Set<OpenPublish> findingStream = new HashSet<>();

    private State state = State.CONNECTING;
    private long publishes;

    /** Once a request has timed out, later ones must not take effect without it: the client will repeat them all. */
    private boolean timedOut;

    NodeSession(AccountLinks links, long connection, Attach request, SessionListener listener) {
        this.links = links;
        this.connection = connection;
        this.listener = listener;
        this.deliveries = new OpenDeliveries(connection);
        this.attach =
                new Attach(request.clientId(), request.cleanStart(), request.expirySeconds(), request.window(), null);
    }

    void connect(Attach request) {
        assert OnLoop.check(links.loop());
        if (!links.hasJetStream()) {
            end(Failure.UNAVAILABLE, "MQTT needs JetStream, which is not enabled for this account");
            return;
        }
        if (links.queue().isFull()) {
            end(Failure.UNAVAILABLE, NO_LEADER);
            return;
        }
        links.add(connection, this);
        ask(new Request.Connect(connection, request, links.maxSessions()), links.timeoutNanos(), reply -> {
            if (state == State.CONNECTING && reply instanceof Reply.Attached attached) {
                state = State.ATTACHED;
                listener.attached(attached.present(), attached.queueId(), attached.subscriptions());
            }
            endIfFailed(reply);
        });
    }

    /** After a timeout the connection cannot know its session's state, so it ends. */
    private void timeOut() {
        timedOut = true;
        end(Failure.UNAVAILABLE, NO_LEADER);
    }

    private void ask(Request request, long timeoutNanos, Consumer<Reply> done) {
        links.queue().ask(request.encode(), timeoutNanos, () -> !timedOut || timeoutNanos == NO_TIMEOUT, reply -> {
            if (reply == null) {
                timeOut();
            } else {
                done.accept(Reply.decode(reply));
            }
        });
    }

    private <T> void call(Request request, Function<Reply, T> value, Consumer<Result<T>> done) {
        ask(
                request,
                links.timeoutNanos(),
                reply -> done.accept(
                        reply instanceof Reply.Failed failed
                                ? new Result.Failed<>(failed.failure(), failed.reason())
                                : new Result.Done<>(value.apply(reply))));
    }

    private void endIfFailed(Reply reply) {
        if (reply instanceof Reply.Failed failed) {
            end(failed.failure(), failed.reason());
        }
    }

    @Override
    public void end(Failure failure, String reason) {
        if (isOpen()) {
            close();
            listener.ended(failure, reason);
        }
    }

    private void close() {
        List.copyOf(findingStream).forEach(OpenPublish::stopFinding);
        state = state == State.ATTACHED || state == State.DETACHING ? State.DETACHING : State.ENDED;
    }

    private boolean isOpen() {
        return state == State.CONNECTING || state == State.ATTACHED;
    }

    private void ifOpen(Runnable task) {
        links.loop().execute(() -> {
            if (isOpen()) {
                task.run();
            }
        });
    }

    @Override
    public boolean isConnecting() {
        return state == State.CONNECTING;
    }

    @Override
    public void resume() {
        if (state == State.ATTACHED || state == State.DETACHING) {
            ask(deliveries.resume(attach), NO_TIMEOUT, this::endIfFailed);
        }
    }

    @Override
    public void pushed(Push push) {
        switch (push) {
            case Push.Ended ended -> end(ended.failure(), ended.reason());
            case Push.Deliver deliver -> {
                if (state == State.ATTACHED) {
                    listener.deliver(deliveries.add(deliver));
                }
            }
            case Push.Release release -> {
                if (state == State.ATTACHED && deliveries.add(release)) {
                    listener.release(release.sent().packetId());
                }
            }
        }
    }

    @Override
    public void subscribe(List<TopicSubscription> subscriptions, Consumer<Result<Long>> done) {
        ifOpen(() ->
                call(new Request.Subscribe(connection, subscriptions, links.maxSessions()), NodeSession::from, done));
    }

    @Override
    public void unsubscribe(List<String> filters, Consumer<Result<Long>> done) {
        ifOpen(() -> call(new Request.Unsubscribe(connection, filters), NodeSession::from, done));
    }

    private static Long from(Reply reply) {
        return ((Reply.Done) reply).changedFrom();
    }

    @Override
    public void publish(MqttMessage message, int qos, int packetId, Consumer<Result<Queued>> done) {
        ifOpen(() -> {
            if (links.queue().isFull()) {
                // A refusal would let later publishes overtake this one, and might free a packet id that is still open.
                end(Failure.LIMIT, "too many of the account's publishes wait to be stored");
            } else {
                Request request = new Request.Publish(connection, ++publishes, qos, packetId, message);
                OpenPublish publish = new OpenPublish(done);
                call(request, reply -> ((Reply.Published) reply).queued(), publish::queued);
                publish.findStream(message.subject());
            }
        });
    }

    @Override
    public void release(int packetId, Consumer<Result<Boolean>> done) {
        ifOpen(() ->
                call(new Request.Release(connection, packetId), reply -> ((Reply.Released) reply).wasOpen(), done));
    }

    @Override
    public void acknowledge(int packetId, Acknowledgement kind) {
        links.loop().execute(() -> {
            Request ack = deliveries.acknowledge(packetId, kind);
            if (ack != null) {
                ask(ack, NO_TIMEOUT, this::endIfFailed);
            }
        });
    }

    @Override
    public void retain(MqttMessage message, Consumer<Result<Void>> done) {
        ifOpen(() -> links.retained()
                .store(
                        message.subject(),
                        message.headers(),
                        message.payload(),
                        ttlSeconds(message),
                        () -> !timedOut,
                        error -> retained(error, done)));
    }

    private void retained(ApiError error, Consumer<Result<Void>> done) {
        if (RetainedClient.UNAVAILABLE.equals(error)) {
            timeOut();
        } else {
            done.accept(error == null ? Result.OK : new Result.Failed<>(failure(error), error.description()));
        }
    }

    @Override
    public void delayRetainedReads(MqttMessage needsRoom, Consumer<Result<Runnable>> done) {
        ifOpen(() -> links.retained().delayReads(needsRoom, (end, error) -> {
            if (error == null) {
                done.accept(new Result.Done<>(() -> links.loop().execute(end)));
            } else if (RetainedClient.UNAVAILABLE.equals(error)) {
                timeOut();
            } else {
                done.accept(new Result.Failed<>(failure(error), error.description()));
            }
        }));
    }

    @Override
    public void keep(DeadLetter letter, Consumer<Result<Void>> done) {
        ifOpen(() -> links.deadLetters()
                .keep(
                        letter,
                        outcome -> done.accept(
                                switch (outcome) {
                                    case KEPT -> Result.OK;
                                    case DISCARDED ->
                                        new Result.Failed<>(
                                                Failure.LIMIT,
                                                letter.detail() + "; the dead letters have no room for the message");
                                    case UNKNOWN -> new Result.Failed<>(Failure.UNAVAILABLE, NO_LEADER);
                                })));
    }

    private long ttlSeconds(MqttMessage message) {
        String expires = Headers.value(message.headers(), MqttHeaders.EXPIRES);
        return expires == null
                ? 0
                : Math.max(
                        1, Math.ceilDiv(Long.parseLong(expires) - links.loop().now() / 1_000_000, 1_000));
    }

    private static Failure failure(ApiError error) {
        boolean tooLarge = error.errCode() == JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.code()
                || error.errCode() == JsError.STREAM_HEADER_EXCEEDS_MAXIMUM.code();
        return tooLarge ? Failure.REJECTED : Failure.LIMIT;
    }

    @Override
    public void readRetained(String pattern, RetainedPage.Cursor from, Consumer<Result<RetainedPage>> done) {
        ifOpen(() -> links.retained()
                .read(
                        pattern,
                        from,
                        page -> done.accept(
                                page == null
                                        ? new Result.Failed<>(Failure.UNAVAILABLE, NO_LEADER)
                                        : new Result.Done<>(page))));
    }

    @Override
    public boolean hasStream(String subject) {
        return links.hasStream(subject);
    }

    @Override
    public void count(Loss loss) {
        links.count(loss);
    }

    @Override
    public void dropWill() {
        links.loop().execute(() -> ask(new Request.DropWill(connection), NO_TIMEOUT, this::endIfFailed));
    }

    @Override
    public void detach(boolean publishWill, long expirySeconds) {
        links.loop().execute(() -> {
            close();
            if (!links.has(connection)) {
                return;
            }
            // Refused connections must not pile up while there is no leader.
            long timeout =
                    state == State.DETACHING || links.queue().isOpen() ? MAX_DETACH_NANOS : 2 * links.timeoutNanos();
            links.queue().ask(new Request.Detach(connection, publishWill, expirySeconds).encode(), timeout, _ -> {
                state = State.ENDED;
                links.remove(connection);
            });
        });
    }

    /** Joins the queue's answer to a publish with the search for the tenant's stream, which runs at the same time. */
    private final class OpenPublish {
        private final Consumer<Result<Queued>> done;
        private Runnable cancel;
        private GroupLoop.Timer timeout;

        /** Each is null until it is known. */
        private Queued queued;

        private Boolean hasStream;

        OpenPublish(Consumer<Result<Queued>> done) {
            this.done = done;
        }

        void findStream(String subject) {
            cancel = links.streams().find(subject, found -> {
                hasStream = found;
                stopFinding();
                finishIfComplete();
            });
            if (hasStream == null) {
                findingStream.add(this);
            }
        }

        void queued(Result<Queued> result) {
            if (!(result instanceof Result.Done<Queued>(Queued value))) {
                stopFinding();
                done.accept(result);
                return;
            }
            queued = value;
            if (findingStream.contains(this)) {
                timeout = links.loop().schedule(links.timeoutNanos(), () -> {
                    timedOut = true;
                    end(Failure.UNAVAILABLE, NO_CATALOG);
                });
            }
            finishIfComplete();
        }

        private void finishIfComplete() {
            if (queued != null && hasStream != null) {
                done.accept(new Result.Done<>(
                        new Queued(queued.repeated(), queued.messageId(), hasStream, queued.sequence())));
            }
        }

        void stopFinding() {
            if (findingStream.remove(this)) {
                cancel.run();
            }
            if (timeout != null) {
                timeout.cancel();
            }
        }
    }
}
