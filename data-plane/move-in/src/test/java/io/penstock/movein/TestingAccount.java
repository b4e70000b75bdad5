package io.penstock.movein;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.movein.server.Deadline;
import io.penstock.movein.server.Endpoint;
import io.penstock.movein.server.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One account on both servers. Changes are made at the origin, and JSON is written with single quotes. */
final class TestingAccount implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    final Server origin;
    final Server target;
    private final List<String> arguments;
    private int published;

    TestingAccount(String from, String to) {
        origin = connect(from);
        target = connect(to);
        arguments = List.of("--from=" + from, "--to=" + to, "--settle=10ms", "--timeout=60s", "--out=target");
    }

    static Server connect(String url) {
        return Server.connect(
                "server",
                new Endpoint(
                        Endpoint.parseUrls(url),
                        new Endpoint.Login(null, null, null, null, null),
                        new Endpoint.Tls(null, null, null, false),
                        null),
                PATIENCE);
    }

    TestingCommand run(Consumer<String> listener, String... options) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(options));
        return TestingCommand.run(all, listener);
    }

    /** Runs the command, and the action when a line begins with the text. */
    TestingCommand runWith(String text, Runnable action) {
        return run(line -> {
            if (line.startsWith(text)) {
                action.run();
            }
        });
    }

    String move(String... options) {
        TestingCommand run = run(_ -> {}, options);
        assertThat(run.exit()).as(run.output()).isZero();
        return run.output();
    }

    JsonNode api(String request, String fields) {
        return origin.api(request, TestingJson.of("{" + fields + "}"));
    }

    /** The stream listens below its name. */
    void create(String stream, String fields) {
        api("STREAM.CREATE." + stream, "'name':'%s','subjects':['%1$s.>']%s".formatted(stream, fields));
    }

    void edit(String stream, String fields) {
        ObjectNode config = origin.stream(stream).withObjectProperty("config");
        origin.api("STREAM.UPDATE." + stream, config.setAll((ObjectNode) TestingJson.of("{" + fields + "}")));
    }

    void declare(String stream, String name, String fields) {
        api(
                "CONSUMER.CREATE." + stream + "." + name,
                "'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit','ack_wait':3600000000000%s}"
                        .formatted(stream, name, fields));
    }

    void delete(String stream, long sequence) {
        api("STREAM.MSG.DELETE." + stream, "'no_erase':true,'seq':" + sequence);
    }

    JsonNode publish(String subject, Headers headers) {
        return Server.parse(origin.request(subject, headers, ("m" + ++published).getBytes(UTF_8), PATIENCE));
    }

    void publish(String... subjects) {
        for (String subject : subjects) {
            assertThat(publish(subject, new Headers()).path("seq").asLong()).isPositive();
        }
    }

    void ack(Message message) {
        assertThat(origin.request(message.getReplyTo(), null, new byte[0], PATIENCE))
                .isNotNull();
    }

    /** Subject, time, headers and payload by sequence. */
    static Map<Long, JsonNode> stored(Server at, String stream) {
        Map<Long, JsonNode> all = new TreeMap<>();
        for (JsonNode message = at.messageFrom(stream, ">", 1); message.has("seq"); ) {
            all.put(message.get("seq").asLong(), message);
            message = at.messageFrom(stream, ">", message.get("seq").asLong() + 1);
        }
        return all;
    }

    /** What the consumer has ready, by sequence. */
    static Map<Long, Message> fetch(Server at, String stream, String consumer, int most) {
        return pull(at, stream, consumer, most, true);
    }

    static Map<Long, Message> pull(Server at, String stream, String consumer, int most, boolean noWait) {
        String path = stream + "." + consumer;
        Subscription inbox = at.nats().subscribe(at.nats().createInbox());
        at.nats()
                .publish(
                        "$JS.API.CONSUMER.MSG.NEXT." + path,
                        inbox.getSubject(),
                        Server.bytes(Server.object().put("batch", most).put("no_wait", noWait)));
        Map<Long, Message> messages = new TreeMap<>();
        Deadline deadline = Deadline.in(PATIENCE);
        try {
            for (int idle = 0; messages.size() < most && idle < 2; ) {
                assertThat(deadline.passed())
                        .as("the pull of %s has timed out", path)
                        .isFalse();
                Message message = inbox.nextMessage(Duration.ofSeconds(1));
                if (message == null) {
                    // nats-server lets the pull wait when its count of pending messages is too high.
                    idle += at.api("CONSUMER.INFO." + path, null)
                            .path("num_waiting")
                            .asInt();
                } else if (message.isStatusMessage()) {
                    break;
                } else {
                    messages.put(message.metaData().streamSequence(), message);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
        inbox.unsubscribe();
        return messages;
    }

    @Override
    public void close() {
        origin.close();
        target.close();
    }
}
