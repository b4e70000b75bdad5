package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.MessageInfo;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.Connector;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.NetworkGuard;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import io.penstock.connectors.spi.TestingProgress;
import io.penstock.egress.AddressPolicy;
import io.penstock.egress.RawHeadersPort;
import io.penstock.egress.Resolver;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A new stream on a real broker, with a stream for its dead letters and one connector's settings. */
public final class TestingStream implements AutoCloseable {
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** Also the first token of the stream's subjects, and the connector's id. */
    public final String name = "s" + COUNT.incrementAndGet();

    public final TestingProgress progress = new TestingProgress();

    /** What the guard's resolver answers. Only 127.0.0.1 is allowed. */
    public final Map<String, String> names =
            new ConcurrentHashMap<>(Map.of("peer.test", "127.0.0.1", "other.test", "127.0.0.1"));

    public Definition.OnError onError = Definition.OnError.STALL;
    public Definition.Tls tls = new Definition.Tls(false, null, null);
    public Duration ackWait = Duration.ofMinutes(10);

    private final Connection plain;
    private final Connection raw;
    private final BrokerClient api;
    private volatile StopSignal stop = new StopSignal();
    private final List<Thread> threads = new ArrayList<>();

    public TestingStream(ServerProcess broker) throws Exception {
        Options.Builder options = Options.builder()
                .server(broker.url())
                .supportUTF8Subjects()
                .maxReconnects(-1)
                .connectionTimeout(Duration.ofSeconds(30))
                .reconnectWait(Duration.ofMillis(200))
                .errorListener(new ErrorListener() {});
        plain = Nats.connect(options.build());
        raw = Nats.connect(options.dataPortType(RawHeadersPort.class.getName()).build());
        api = new BrokerClient(raw);
        configure("CREATE", name, "");
        configure("CREATE", deadLetters(), "");
    }

    public static ServerProcess startBroker(Path folder) {
        return ServerProcess.start(Programs.broker(), folder, "max_payload: 8MB\njetstream { store_dir: \"@STORE@\" }");
    }

    public static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ofMillis(25))
                // Most conditions ask a server, so a long wait asks less often.
                .pollInterval((count, _) -> Duration.ofMillis(Math.clamp(5L * count, 25, 250)))
                .ignoreExceptions()
                .until(condition);
    }

    public ConnectorException awaitFailure(Cause cause) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .until(
                        () -> Optional.ofNullable(progress.failure),
                        failure -> failure.isPresent() && failure.get().category() == cause)
                .orElseThrow();
    }

    public String deadLetters() {
        return "dead-" + name;
    }

    /** @param settings JSON fields with single quotes, each followed by a comma */
    public void limit(String settings) throws InterruptedException {
        configure("UPDATE", name, settings);
    }

    public void limitDeadLetters(String settings) throws InterruptedException {
        configure("UPDATE", deadLetters(), settings);
    }

    public JsonNode call(String subject, String body) throws InterruptedException {
        return api.call(subject, body.replace('\'', '"'));
    }

    public Remote remote(
            ConnectorType type, Definition.RabbitMq rabbit, Definition.Webhook webhook, ConnectorSecrets secrets) {
        String deadLetterSubject = onError == Definition.OnError.STALL ? null : deadLetters() + ".all";
        Definition definition = new Definition(
                type,
                name,
                Definition.Start.ALL,
                onError,
                deadLetterSubject,
                name,
                List.of(),
                tls,
                null,
                rabbit,
                webhook);
        Resolver resolver = host ->
                Stream.ofNullable(names.get(host)).map(InetAddress::ofLiteral).toList();
        return new Remote(
                name,
                definition,
                secrets,
                new NetworkGuard(new AddressPolicy(List.of("127.0.0.1/32"), List.of(), List.of()), resolver));
    }

    /** Creates an outbound connector's consumer, as the control plane does. */
    public ConnectorContext context(Remote remote) throws InterruptedException {
        if (!remote.definition().type().inbound()) {
            call(
                    "CONSUMER.CREATE." + consumerPath(),
                    "{'stream_name':'" + name + "','config':"
                            + ConnectorConsumer.config(name, remote.definition())
                                    .put("ack_wait", ackWait.toNanos()) + "}");
        }
        return new ConnectorContext(name, 0, Instant.EPOCH, remote, raw, progress, stop);
    }

    /** Runs a connector until this stream closes, and starts it again after a failure. */
    public void run(Connector connector, Remote remote) throws InterruptedException {
        start(connector, context(remote));
    }

    /** Stops the connector in an orderly way, and runs it with these settings on the same consumer. */
    public void restart(Connector connector, Remote remote) {
        finishConnectors();
        stop = new StopSignal();
        start(connector, new ConnectorContext(name, 0, Instant.EPOCH, remote, raw, progress, stop));
    }

    /** Unlike {@link #stopConnectors}, lets them finish what they have begun. */
    public void finishConnectors() {
        stop.request();
        await(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    private void start(Connector connector, ConnectorContext context) {
        threads.add(Thread.ofPlatform().daemon().start(() -> {
            while (!context.stop().isRequested()) {
                try {
                    connector.run(context);
                } catch (Exception e) {
                    progress.failing(ConnectorException.of(e));
                    LockSupport.parkNanos(300_000_000);
                }
            }
        }));
    }

    /** @param headers whole lines, which may be invalid for jnats */
    public void publish(String token, String payload, String... headers) throws InterruptedException {
        HeaderBlock block = headers.length == 0 ? null : new HeaderBlock(String.join("\r\n", headers) + "\r\n");
        BrokerClient.requireSuccess(BrokerClient.json(api.request(name + "." + token, block, payload.getBytes(UTF_8))));
    }

    /** Asks the connector to skip what stalled it, as the control plane does. */
    public void skip(ConnectorException stall) {
        progress.updatePositions(Map.of(Positions.SKIP, stall.position()));
    }

    public MessageInfo message(String stream, long sequence) throws Exception {
        await(() -> count(stream) >= sequence);
        return plain.jetStreamManagement().getMessage(stream, sequence);
    }

    public long count(String stream) throws InterruptedException {
        return call("STREAM.INFO." + stream, "").at("/state/messages").asLong();
    }

    /** Takes a snapshot, and returns an action that replaces the stream with it. */
    public Callable<JsonNode> snapshot() throws InterruptedException {
        Subscription inbox = plain.subscribe(plain.createInbox());
        Duration wait = Duration.ofMinutes(1);
        byte[] request = ("{\"deliver_subject\":\"" + inbox.getSubject() + "\"}").getBytes(UTF_8);
        byte[] description =
                plain.request("$JS.API.STREAM.SNAPSHOT." + name, request, wait).getData();
        List<byte[]> chunks = new ArrayList<>();
        for (Message chunk = inbox.nextMessage(wait); chunk.getData().length > 0; chunk = inbox.nextMessage(wait)) {
            chunks.add(chunk.getData());
            Optional.ofNullable(chunk.getReplyTo()).ifPresent(reply -> plain.publish(reply, null));
        }
        return () -> {
            call("STREAM.DELETE." + name, "");
            String body = ConnectorJson.MAPPER
                    .readValue(description, ObjectNode.class)
                    .retain("config", "state")
                    .toString();
            String subject =
                    call("STREAM.RESTORE." + name, body).path("deliver_subject").asText();
            for (byte[] chunk : chunks) {
                api.request(subject, null, chunk);
            }
            return BrokerClient.requireSuccess(BrokerClient.json(api.request(subject, null, new byte[0])));
        };
    }

    public String consumerPath() {
        return name + "." + ConnectorNames.consumer(name);
    }

    /** A number from the consumer's info. */
    public long consumer(String field) throws InterruptedException {
        return call("CONSUMER.INFO." + consumerPath(), "")
                .requiredAt("/" + field)
                .asLong();
    }

    public void awaitDrained() {
        await(() -> consumer("num_pending") == 0 && consumer("num_ack_pending") == 0);
    }

    public void stopConnectors() {
        stop.request();
        threads.forEach(Thread::interrupt);
        await(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    private void configure(String action, String stream, String settings) throws InterruptedException {
        call(
                "STREAM." + action + "." + stream,
                "{" + settings + "'name':'" + stream + "','subjects':['" + stream + ".>']}");
    }

    @Override
    public void close() {
        stopConnectors();
        try {
            raw.close();
            plain.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
