package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.RemoteGateway;
import io.penstock.broker.route.RouteAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayReaderTest {
    @TempDir
    Path directory;

    private ServerOptions load(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("server.conf"), text);
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), _ -> null)
                .options();
    }

    @Test
    void readsTheBlockAndNamesTheClusterAfterIt() throws Exception {
        ServerOptions options = load("""
                host: 127.0.0.1, write_deadline: 3s
                gateway {
                  Name: east, port: -1, advertise: " e.example:1 ", reject_unknown_cluster: true, connect_retries: 4
                  authorization { user: u, password: p, timeout: 0.5 }, write_timeout: close
                  gateways: [{name: east, url: "nats://e"}, {name: west, url: " nats://u:p%40@w ", urls: ["tls://[::1]:1"]}]
                }
                """);

        assertThat(options.clusterName()).isEqualTo("east");
        List<RouteAddress> west =
                List.of(new RouteAddress("w", 7222, "u", "p@"), new RouteAddress("::1", 1, null, null));
        assertThat(options.broker().gateway())
                .isEqualTo(GatewayOptions.builder("east")
                        .host("127.0.0.1")
                        .advertise("e.example:1")
                        .rejectUnknown(true)
                        .connectRetries(4)
                        .user("u")
                        .password("p")
                        .authTimeout(Duration.ofMillis(500))
                        .retryWrites(false)
                        .writeDeadline(Duration.ofSeconds(3))
                        .remotes(List.of(new RemoteGateway("west", west, null)))
                        .build());
    }

    @Test
    void anEmptyBlockIsNoGateway() throws Exception {
        assertThat(load("gateway {}").broker().gateway()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gateway { port: 1 }                                                | gateway has no name
            gateway { name: g }                                                | gateway "g" has no port specified
            gateway { name: "a b", port: 1 }                                   | gateway name cannot contain spaces
            cluster { name: c, port: 2 }, gateway { name: g, port: 1 }         | cluster name conflicts between cluster and gateway
            gateway { name: g, port: 1, gateways: [{url: "nats://h"}] }        | gateway in the list 0 has no name
            gateway { name: g, port: 1, gateways: [{name: h}] }                | gateway "h" has no URL
            gateway { name: g, port: 1, gateways: [{name: h, url: "h:1"}] }    | error parsing gateway url: it must read nats://
            gateway { name: g, port: 1, gateways: [{name: h, url: "nats://h:70000"}] } | 70000 is not a port
            gateway { name: g, port: 1, gateways: [{name: h, url: "nats://a"}, {name: h, url: "nats://b"}] } | listed twice
            gateway { name: g, port: 1, advertise: "nats://h:1" }              | advertise must read host or host:port
            gateway { name: g, port: 1, authorization { token: t } }           | does not support tokens
            gateway { name: g, port: 1, authorization { user: u } }            | needs both 'user' and 'password'
            gateway { name: g, port: 1, compression: on }                      | unknown field "compression"
            """)
    void namesWhatIsWrong(String text, String message) {
        assertThatThrownBy(() -> load(text)).hasMessageContaining(message);
    }
}
