package io.penstock.jetstream.mqtt.leader;

import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.mqtt.MqttHeaders;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reports the next message on a subject. The queue shows those at QoS 1 and 2 before they are routed, and a subscription
 * shows the others. Wills at QoS 1 and 2 are not reported. Owned by the loop.
 */
final class TopicWatches {

    private record Topic(Interest interest, Set<Runnable> watchers) {}

    private final StreamLeader stream;
    private final Map<String, Topic> bySubject = new HashMap<>();

    TopicWatches(StreamLeader stream) {
        this.stream = stream;
    }

    /** Runs the watcher at most once. Returns what ends the watch. */
    Runnable watch(String subject, Runnable watcher) {
        Topic topic = bySubject.computeIfAbsent(subject, this::subscribe);
        topic.watchers.add(watcher);
        return () -> {
            if (bySubject.get(subject) == topic && topic.watchers.remove(watcher) && topic.watchers.isEmpty()) {
                bySubject.remove(subject).interest.none();
            }
        };
    }

    private Topic subscribe(String subject) {
        Topic topic = new Topic(new Interest(stream.account(), stream.group()), new LinkedHashSet<>());
        topic.interest.only(Map.of(subject, message -> {
            if (Headers.value(Messages.headers(message), MqttHeaders.QUEUED) == null) {
                stream.group().loop().execute(() -> {
                    if (bySubject.get(subject) == topic) {
                        published(subject);
                    }
                });
            }
        }));
        return topic;
    }

    void published(String subject) {
        Topic topic = bySubject.isEmpty() ? null : bySubject.remove(subject);
        if (topic != null) {
            topic.interest.none();
            topic.watchers.forEach(Runnable::run);
        }
    }

    void close() {
        bySubject.values().forEach(topic -> topic.interest.none());
        bySubject.clear();
    }
}
