package io.penstock.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Adds today's kinds of records to a stream that a release wrote, and remembers what the account held afterwards. */
final class TestingNewWrites {
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final String WORKER = "'ack_wait':3600000000000,'max_deliver':5,'deliver_policy':'new',"
            + "'metadata':{'penstock.nak_delay':'1h','penstock.dead_letter_subject':'TODAY'}";

    /** Streams of the fixtures that change only by a client's write, and have three replicas in a cluster. */
    private static final List<String> SETTLED = List.of("ARCHIVED", "KV_settings", "OBJ_files", "LATE");

    private final String stream;
    private final String subject;
    private final long first;
    private final List<String> streams = new ArrayList<>();
    private final ObjectNode contents;

    private TestingNewWrites(TestingClient client, String stream, String subject, long first) {
        this.stream = stream;
        this.subject = subject;
        this.first = first;
        streams.addAll(List.of(stream, "TODAY"));
        for (JsonNode name : client.require("STREAM.NAMES", "").required("streams")) {
            if (SETTLED.contains(name.asText())) {
                streams.add(name.asText());
            }
        }
        this.contents = read(client);
    }

    /** Writes a stream, an update, a consumer with its progress, and messages with headers, a producer and TTLs. */
    static TestingNewWrites write(TestingClient client, String stream, String subject) throws InterruptedException {
        client.stream("TODAY", "'num_replicas':1");
        publish(client, "TODAY", new Headers().add("Colour", "blue"));
        ObjectNode config =
                (ObjectNode) client.require("STREAM.INFO." + stream, "").required("config");
        client.require(
                "STREAM.UPDATE." + stream,
                config.put("allow_msg_ttl", true).put("description", "today").toString());
        client.require("CONSUMER.CREATE." + stream + ".today", TestingClient.consumerRequest(stream, "today", WORKER));

        long first = publish(client, subject, produced());
        publish(client, subject, new Headers().add("Nats-TTL", "876000h").add("nats-msg-id", "today"));
        publish(client, subject, new Headers().add("Nats-Expected-Last-Sequence", Long.toString(first + 1)));
        Subscription inbox = client.nats().subscribe(client.nats().createInbox());
        client.nats().publish("$JS.API.CONSUMER.MSG.NEXT." + stream + ".today", inbox.getSubject(), bytes("3"));
        for (String answer : List.of("+ACK", "-NAK", "+ACK")) {
            Message job = inbox.nextMessage(ANSWER);
            assertThat(job).as("a message for %s", answer).isNotNull();
            assertThat(client.nats().request(job.getReplyTo(), bytes(answer), ANSWER))
                    .isNotNull();
        }

        long brief = publish(client, subject, new Headers().add("Nats-TTL", "1s"));
        TestingClient.eventually()
                .until(() ->
                        message(client, stream, brief).at("/error/err_code").asInt() == 10037);
        TestingNewWrites writes = new TestingNewWrites(client, stream, subject, first);
        assertThat(writes.contents.at("/today/ack_floor").asLong()).isEqualTo(first);
        assertThat(writes.contents.at("/today/num_ack_pending").asLong()).isEqualTo(1);
        return writes;
    }

    /** Checks that the streams are as they were after the writes, and that a repeated publish is still known. */
    void assertKept(TestingNodeProcess node) throws IOException, InterruptedException {
        try (TestingClient client = TestingClient.connect(node, "a")) {
            assertThat(read(client)).isEqualTo(contents);
            JsonNode repeated = client.request(subject, produced(), "today", ANSWER);
            assertThat(repeated.path("duplicate").asBoolean())
                    .as("%s of message %d", repeated, first)
                    .isTrue();
        }
    }

    private ObjectNode read(TestingClient client) {
        ObjectNode all = JsonNodeFactory.instance.objectNode();
        for (String name : streams) {
            JsonNode info = client.await("STREAM.INFO." + name, "/config/name", name);
            ObjectNode one = all.putObject(name);
            one.set("config", info.required("config"));
            long last = info.at("/state/last_seq").asLong();
            for (long sequence = 1; sequence <= last; sequence++) {
                one.set(Long.toString(sequence), message(client, name, sequence));
            }
        }
        for (JsonNode name : client.require("CONSUMER.NAMES." + stream, "").required("consumers")) {
            JsonNode info = client.ask("CONSUMER.INFO." + stream + "." + name.asText(), "");
            // Mirrors and sources create their consumers again.
            if (info.at("/config/ack_policy").asText().equals("explicit")) {
                ObjectNode one = all.putObject(name.asText());
                one.set("config", info.required("config"));
                one.set("delivered", info.requiredAt("/delivered/stream_seq"));
                one.set("ack_floor", info.requiredAt("/ack_floor/stream_seq"));
                one.set("num_ack_pending", info.required("num_ack_pending"));
            }
        }
        return all;
    }

    private static JsonNode message(TestingClient client, String stream, long sequence) {
        return client.ask("STREAM.MSG.GET." + stream, "{'seq':" + sequence + "}");
    }

    private static Headers produced() {
        return new Headers().add("Penstock-Producer", "today").add("Penstock-Producer-Sequence", "1");
    }

    private static long publish(TestingClient client, String subject, Headers headers) {
        JsonNode answer = client.request(subject, headers, "today", ANSWER);
        assertThat(answer.path("seq").asLong()).as("%s: %s", subject, answer).isPositive();
        return answer.path("seq").asLong();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
