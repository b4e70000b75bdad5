package io.penstock.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.penstock.broker.Broker;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.auth.AccessControl;
import io.penstock.broker.node.Brokers;
import io.penstock.broker.system.AccountReports;
import io.penstock.server.config.Configuration;
import io.penstock.server.config.Flags;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.metering.MeteringFigures;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A broker in this process, without HTTP. A test sets what the rest of a node would tell. */
final class TestingSource implements Source, AutoCloseable {
    boolean ready = true;
    boolean warmingUp;
    InstantSource clock = InstantSource.system();
    JetStreamSource jetStream;
    MeteringFigures metering;
    ClusterFigures cluster;
    FileFigures files = new FileFigures(Map.of(), Map.of(), false, false);

    private final ServerOptions options;
    private final Broker broker;
    private final AccessControl access;

    TestingSource(Path directory, String name, String configuration) throws Exception {
        Path file = Files.writeString(directory.resolve(name + ".conf"), "listen: \"127.0.0.1:-1\"\n" + configuration);
        options = Configuration.load(Flags.parse(List.of("-c", file.toString())), _ -> null)
                .options();
        broker = Brokers.create(
                new ServerIdentity(
                        "N" + name, name, ServerIdentity.PROTOCOL_VERSION, options.clusterName(), null, null, "1.2.3"),
                options.broker().toBuilder().eventLoops(1).build());
        access = AccessControl.install(broker, options.auth(), InstantSource.system());
        broker.leaves().loadAccountsWith(access::account);
        broker.start().toCompletableFuture().get(20, TimeUnit.SECONDS);
    }

    static Query query(String text) {
        Map<String, List<String>> parameters = new QueryStringDecoder(text, false).parameters();
        return new HttpQuery(
                name -> parameters.containsKey(name) ? parameters.get(name).getFirst() : null);
    }

    /** The values of the named fields; both are separated by spaces. */
    static String valuesOf(JsonNode node, String names) {
        return Stream.of(names.split(" ", -1))
                .map(name -> node.required(name).asText())
                .collect(Collectors.joining(" "));
    }

    JsonNode page(String name, String query) throws PageException {
        return new Pages(this).page(name).answer(query(query));
    }

    /** The samples of {@code /metrics}, without the prefix that all have. */
    List<String> samples() {
        return Metrics.of(this)
                .lines()
                .filter(line -> line.startsWith("penstock_"))
                .map(line -> line.substring("penstock_".length()))
                .toList();
    }

    /** Logs in with the user's name as the password, and sends the lines. */
    Socket connect(String user, String lines) throws IOException {
        Socket socket = new Socket(
                broker.clientAddress().getAddress(), broker.clientAddress().getPort());
        socket.setSoTimeout(60_000);
        send(
                socket,
                "CONNECT {\"verbose\":false,\"name\":\"of %1$s\",\"user\":\"%1$s\",\"pass\":\"%1$s\"}\r\n"
                                .formatted(user)
                        + lines);
        return socket;
    }

    /** Returns when the broker has read the lines. */
    static void send(Socket socket, String lines) throws IOException {
        socket.getOutputStream().write((lines + "PING\r\n").getBytes(StandardCharsets.ISO_8859_1));
        StringBuilder received = new StringBuilder();
        byte[] buffer = new byte[4096];
        while (received.indexOf("PONG") < 0) {
            int count = socket.getInputStream().read(buffer);
            assertThat(count).as(received::toString).isPositive();
            received.append(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
        }
    }

    @Override
    public Broker broker() {
        return broker;
    }

    @Override
    public ServerOptions options() {
        return options;
    }

    @Override
    public InstantSource clock() {
        return clock;
    }

    @Override
    public Instant configured() {
        return Instant.EPOCH;
    }

    @Override
    public AccountReports accounts() {
        return access.reports();
    }

    @Override
    public JetStreamSource jetStream() {
        return jetStream;
    }

    @Override
    public MeteringFigures metering() {
        return metering;
    }

    @Override
    public FileFigures files() {
        return files;
    }

    @Override
    public Optional<ClusterFigures> clusterFigures() {
        return Optional.ofNullable(cluster);
    }

    @Override
    public int httpPort() {
        return 0;
    }

    @Override
    public int httpsPort() {
        return 0;
    }

    @Override
    public Map<String, Long> requests() {
        return Map.of("/varz", 3L);
    }

    @Override
    public boolean isWarmingUp() {
        return warmingUp;
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void close() {
        broker.close();
        access.close();
    }
}
