package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.NetworkGuard;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.spi.TestingProgress;
import io.penstock.egress.AddressPolicy;
import io.penstock.egress.Resolver;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A connection to the stream S that answers at once, as a test says. JSON is written with single quotes. */
public final class TestingNats {
    public static final String CONSUMER = "{'created':'2026-01-01T00:00:00Z','config':{'ack_policy':'explicit',"
            + "'ack_wait':3600000000000,'metadata':{'penstock.dead_letter_subject':'dead'}}}";
    public static final String STREAM =
            "{'created':'2026-01-01T00:00:00Z','config':{'storage':'file','subjects':['in.>']}}";

    public final TestingProgress progress = new TestingProgress();
    public final StopSignal stop = new StopSignal();

    /** The answers to requests, by a part of their subject. */
    public final Map<String, String> answers = new HashMap<>(Map.of(
            "STREAM.INFO", STREAM, "CONSUMER.INFO", CONSUMER, "CONSUMER.STATUS", "{}", "dead", "{'stream':'DEAD'}"));

    /** The stream's answers to the next publishes. Without one it is silent. */
    public final Deque<String> pubAcks = new ArrayDeque<>();

    /** As "1" or "2 +TERM reason". */
    public final List<String> acks = new ArrayList<>();

    /** The headers and payloads of the dead letters that were offered. */
    public final List<String> deadLetters = new ArrayList<>();

    public Definition.OnError onError = Definition.OnError.STALL;
    public long maxPayload = 1 << 20;

    /** Runs after each acknowledgement of any kind. */
    public Runnable afterAck = () -> {};

    private final Deque<Message> stored = new ArrayDeque<>();
    private final Deque<Message> inbox = new ArrayDeque<>();
    private int sequence;

    /** A connector's settings; {@code system} is its Kafka, RabbitMQ or webhook part. Only 127.0.0.1 is allowed. */
    public Remote remote(ConnectorType type, Object system, ConnectorSecrets secrets) {
        Definition definition = new Definition(
                type,
                "S",
                Definition.Start.ALL,
                onError,
                "dead",
                "in",
                List.of(),
                new Definition.Tls(false, null, null),
                system instanceof Definition.Kafka kafka ? kafka : null,
                system instanceof Definition.RabbitMq rabbit ? rabbit : null,
                system instanceof Definition.Webhook webhook ? webhook : null);
        Resolver resolver = host -> host.equals("peer.test") ? List.of(InetAddress.ofLiteral("127.0.0.1")) : List.of();
        AddressPolicy policy = new AddressPolicy(List.of("127.0.0.1/32"), List.of(), List.of());
        return new Remote("c1", definition, secrets, new NetworkGuard(policy, resolver));
    }

    public ConnectorContext context(Remote remote) {
        Subscription subscription = proxy(
                Subscription.class, (_, method, _) -> method.getName().equals("nextMessage") ? inbox.poll() : null);
        Connection nats = proxy(Connection.class, (_, method, args) -> switch (method.getName()) {
            case "createInbox" -> "_INBOX.test";
            case "getMaxPayload" -> maxPayload;
            case "subscribe" -> subscription;
            case "request" -> request((String) args[0], (Headers) args[1], (byte[]) args[2]);
            case "publish" -> {
                publish((String) args[0], (String) args[1], new String((byte[]) args[3], UTF_8));
                yield null;
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
        return new ConnectorContext("c1", 0, Instant.EPOCH, remote, nats, progress, stop);
    }

    public ConnectorContext context() {
        return context(remote(ConnectorType.WEBHOOK_OUT, null, ConnectorSecrets.NONE));
    }

    /** Adds a message for the next pull. */
    public void store(String subject, String payload, String... headers) {
        stored.add(delivery(++sequence, subject, payload, headers));
    }

    /** The message that a connector gets at sequence 7. */
    public static OutboundMessage outbound(String subject, String payload, String... headers) {
        StreamDetails stream = new StreamDetails("S", "id", true, 0, 0, null, List.of(), false, false);
        return new OutboundMessage(stream, "c1", delivery(7, subject, payload, headers));
    }

    /** The header lines with which a message is stored, without the last, which is its origin. */
    public static List<String> headers(InboundMessage message) {
        List<String> lines = lines(message.headers());
        assertThat(lines.getLast()).startsWith("Penstock-Origin: ");
        return lines.subList(0, lines.size() - 1);
    }

    static List<String> lines(Headers headers) {
        byte[] bytes = new byte[headers.serializedLength()];
        headers.serializeToArray(0, bytes);
        return new String(bytes, UTF_8).strip().lines().skip(1).toList();
    }

    /** Its time is a thousand times its sequence. */
    static Message delivery(int sequence, String subject, String payload, String... headers) {
        String block = headers.length == 0 ? "" : "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        String ack = "$JS.ACK.S.c.1.%1$d.%1$d.%1$d000.0".formatted(sequence);
        return new NatsMessage(subject, block.getBytes(UTF_8).length + ":" + ack, (block + payload).getBytes(UTF_8));
    }

    private static Message reply(String subject, String text) {
        int headerBytes = text.startsWith("NATS/1.0") ? text.length() : 0;
        return new NatsMessage(
                subject, headerBytes + ":", text.replace('\'', '"').getBytes(UTF_8));
    }

    private Message request(String subject, Headers headers, byte[] body) {
        if (subject.equals("dead")) {
            deadLetters.add(String.join("\n", lines(headers)) + "\n" + new String(body, UTF_8));
        }
        return answers.entrySet().stream()
                .filter(answer -> subject.contains(answer.getKey()))
                .map(answer -> reply("reply", answer.getValue()))
                .findAny()
                .orElse(null);
    }

    private void publish(String subject, String reply, String body) throws IOException {
        if (subject.contains("MSG.NEXT")) {
            int batch = ConnectorJson.MAPPER.readTree(body).path("batch").asInt();
            for (; batch > 0 && !stored.isEmpty(); batch--) {
                inbox.add(stored.remove());
            }
            if (batch > 0) {
                inbox.add(reply(reply, "NATS/1.0 404 No Messages\r\n\r\n"));
            }
        } else if (subject.startsWith("$JS.ACK.")) {
            acks.add((subject.split("\\.", -1)[5] + " " + body).strip());
            inbox.add(reply(reply, ""));
            afterAck.run();
        } else if (!pubAcks.isEmpty()) {
            inbox.add(reply(reply, pubAcks.remove()));
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
