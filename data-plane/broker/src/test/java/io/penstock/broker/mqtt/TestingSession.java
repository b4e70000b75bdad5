package io.penstock.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A session that records its requests, so that a test decides when and how each is answered. */
final class TestingSession implements MqttSession {
    private record Request(String text, Consumer<?> done) {}

    final Attach attach;
    final SessionListener listener;

    /** The arguments of the latest request of each kind. */
    volatile List<TopicSubscription> subscribed;

    volatile MqttMessage published;
    volatile DeadLetter kept;
    volatile long detachedExpiry;

    volatile boolean retainedIsFull;

    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    TestingSession(Attach attach, SessionListener listener) {
        this.attach = attach;
        this.listener = listener;
    }

    /** Checks the next request, and returns its callback. */
    @SuppressWarnings("unchecked")
    Consumer<Result<?>> expect(String text) throws InterruptedException {
        Request next = requests.poll(60, TimeUnit.SECONDS);
        assertThat(next).isNotNull().extracting(Request::text).isEqualTo(text);
        return (Consumer<Result<?>>) next.done;
    }

    private void note(String text, Consumer<?> done) {
        requests.add(new Request(text, done));
    }

    @Override
    public void subscribe(List<TopicSubscription> subscriptions, Consumer<Result<Long>> done) {
        subscribed = subscriptions;
        String filter = subscriptions.getFirst().filter();
        if (filter.startsWith("slow")) {
            note("subscribe " + filter, done);
        } else {
            done.accept(filter.equals("full") ? new Result.Failed<>(Failure.LIMIT, "full") : new Result.Done<>(1L));
        }
    }

    @Override
    public void unsubscribe(List<String> filters, Consumer<Result<Long>> done) {
        note("unsubscribe " + filters, done);
    }

    @Override
    public void retain(MqttMessage message, Consumer<Result<Void>> done) {
        note("retain " + message.subject(), done);
    }

    @Override
    public void delayRetainedReads(MqttMessage needsRoom, Consumer<Result<Runnable>> done) {
        if (needsRoom != null && retainedIsFull) {
            done.accept(new Result.Failed<>(Failure.LIMIT, "full"));
            return;
        }
        note("delay reads", null);
        done.accept(new Result.Done<>(() -> note("resume reads", null)));
    }

    @Override
    public void keep(DeadLetter letter, Consumer<Result<Void>> done) {
        kept = letter;
        note("keep " + letter.message().subject(), done);
    }

    @Override
    public void publish(MqttMessage message, int qos, int packetId, Consumer<Result<Queued>> done) {
        published = message;
        note("publish " + message.subject(), done);
    }

    @Override
    public void release(int packetId, Consumer<Result<Boolean>> done) {
        note("release " + packetId, done);
    }

    @Override
    public void acknowledge(int packetId, Acknowledgement kind) {
        note(kind + " " + packetId, null);
    }

    @Override
    public void readRetained(String pattern, RetainedPage.Cursor from, Consumer<Result<RetainedPage>> done) {
        if (from.equals(RetainedPage.Cursor.BOUNDS)) {
            done.accept(new Result.Done<>(new RetainedPage(List.of(), RetainedPage.Cursor.START)));
        } else {
            note("read " + pattern + " after " + from.after(), done);
        }
    }

    @Override
    public boolean hasStream(String subject) {
        return subject.contains("stream");
    }

    @Override
    public void count(Loss loss) {
        note(loss.name(), null);
    }

    @Override
    public void dropWill() {
        note("drop will", null);
    }

    @Override
    public void detach(boolean publishWill, long expirySeconds) {
        detachedExpiry = expirySeconds;
        note(publishWill ? "detach with will" : "detach", null);
    }
}
