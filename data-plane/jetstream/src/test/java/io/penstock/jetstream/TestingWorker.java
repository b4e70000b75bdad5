package io.penstock.jetstream;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A client of one pull consumer on a {@link TestingSimNode}. */
public record TestingWorker(TestingSimNode node, String stream, String consumer) {
    public static final long SECOND = 1_000_000_000L;

    /** The messages that are there now. */
    public List<Message> fetch(int most) {
        Inbox inbox = node.inbox();
        node.send(
                "$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer,
                inbox.subject,
                "{\"batch\":" + most + ",\"expires\":10000000}");
        node.loop.advance(SECOND / 50);
        inbox.close();
        return inbox.messages.stream().filter(m -> m.status().isEmpty()).toList();
    }

    public Message next() {
        return fetch(1).getFirst();
    }

    /** Answers messages, and lets their progress reach the log. */
    public void answer(String body, Message... messages) {
        Arrays.stream(messages).forEach(message -> node.send(message.reply(), null, body));
        node.loop.advance(SECOND / 50);
    }

    /** Fetches what is there and gives all of it the same answer; answers the payloads. */
    public List<String> answerAll(String body) {
        List<Message> messages = fetch(100_000);
        answer(body, messages.toArray(Message[]::new));
        return payloads(messages);
    }

    public static List<String> payloads(List<Message> messages) {
        return messages.stream().map(Message::payload).toList();
    }

    public JsonNode info() {
        return api("INFO", "");
    }

    public JsonNode status() {
        return api("STATUS", "");
    }

    public JsonNode api(String verb, String body) {
        return node.api("CONSUMER." + verb + "." + stream + "." + consumer, body);
    }

    /** Creates or updates the consumer, with explicit acks unless {@code more} says otherwise. */
    public JsonNode put(String more) {
        return node.createConsumer(
                stream, consumer, "\"ack_policy\":\"explicit\"" + (more.isEmpty() ? "" : "," + more));
    }

    public static String deadLetters(String subject) {
        return "\"metadata\":{\"penstock.dead_letter_subject\":\"" + subject + "\"}";
    }

    /** What a stream holds. */
    public static List<Message> stored(StreamMachine stream) {
        List<Message> all = new ArrayList<>();
        StreamStore store = stream.store();
        for (long s = store.nextSequence(SubjectFilter.ALL, 1);
                s > 0;
                s = store.nextSequence(SubjectFilter.ALL, s + 1)) {
            StoredMessage m = Stored.load(store, s);
            all.add(Message.of(new TestingMessage(m.subject(), null, m.headers(), m.payload())));
        }
        return all;
    }

    public List<Message> stored(String name) {
        return stored(node.stream(name).machine());
    }
}
