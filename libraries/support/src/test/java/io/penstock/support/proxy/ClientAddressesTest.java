package io.penstock.support.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.support.warmup.SelfRequests;
import io.penstock.support.warmup.TestingSelfRequests;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientAddressesTest {
    private static final String PROXY = "use-proxy-protocol=true";
    private static final String FORWARDING = "proxy-address-forwarding=true";
    private static final String PROXY_HEADER = "PROXY TCP4 192.0.2.7 192.0.2.1 4000 443\r\n";
    private static Vertx vertx;

    private final HttpServerOptions listener =
            new HttpServerOptions().setHost("127.0.0.1").setPort(0);
    private final SelfRequests self = TestingSelfRequests.to(listener);

    @BeforeAll
    static void start() {
        vertx = Vertx.vertx();
    }

    @AfterAll
    static void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, proxy-address-forwarding=false, 127.0.0.1",
        "127.0.0.1, " + FORWARDING + ", 192.0.2.9",
        "198.51.100.0/24, " + FORWARDING + ", 127.0.0.1",
        "127.0.0.1, " + FORWARDING + " allow-forwarded=true, 127.0.0.1",
        "127.0.0.1, " + FORWARDING + " allow-forwarded=true allow-x-forwarded=true, 192.0.2.9"
    })
    void onlyAListedBalancerNamesTheClient(String balancers, String settings, String client) throws IOException {
        listen(addresses(balancers, settings));
        assertThat(ask("")).endsWith("\r\n" + client);
    }

    @Test
    void aListedBalancerMaySendAProxyHeader() throws IOException {
        listener.setUseProxyProtocol(true);
        listen(addresses("127.0.0.0/8", PROXY));
        assertThat(ask(PROXY_HEADER)).startsWith("HTTP/1.1 200").endsWith("\r\n192.0.2.7");
    }

    @Test
    void nobodyElseMayButTheServiceItself() throws IOException {
        listener.setUseProxyProtocol(true);
        listen(addresses("192.0.2.0/24", PROXY));

        assertThat(ask(PROXY_HEADER)).startsWith("HTTP/1.1 403");
        self.send("GET", "/", "Accept: */*", "", 200);
        assertThatThrownBy(() -> self.send("GET", "/", "Accept: */*", "", 201))
                .hasMessageContaining("answered HTTP/1.1 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "balancer.test", "192.0.2.0/24,balancer.test"})
    void theProxyProtocolNeedsItsBalancersAsAddresses(String balancers) {
        assertThatThrownBy(() -> addresses(balancers, PROXY)).hasMessageContaining("needs the balancers");
    }

    private ClientAddresses addresses(String balancers, String settings) {
        SmallRyeConfigBuilder config = new SmallRyeConfigBuilder().withDefaultValue(Balancers.KEY, balancers);
        for (String setting : settings.split(" ", -1)) {
            String[] parts = setting.split("=", 2);
            config.withDefaultValue("quarkus.http.proxy." + parts[0], parts[1]);
        }
        return new ClientAddresses(config.build(), self);
    }

    private void listen(ClientAddresses addresses) {
        Router router = Router.router(vertx);
        addresses.guard(router);
        router.route().handler(routing -> routing.end(addresses.of(routing.request())));
        listener.setPort(vertx.createHttpServer(listener)
                .requestHandler(router)
                .listen()
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .actualPort());
    }

    private String ask(String first) throws IOException {
        try (Socket socket = new Socket(InetAddress.ofLiteral(listener.getHost()), listener.getPort())) {
            socket.getOutputStream()
                    .write((first
                                    + "GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nX-Forwarded-For: 192.0.2.8, 192.0.2.9\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }
}
