package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.config.syntax.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProductionRulesTest {
    private static final String STRONG = "f3a91c07be5d42e68d1b7a90";

    @TempDir
    private static Path directory;

    @BeforeAll
    static void issue() throws Exception {
        String command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=node -keyout node.key -out node.pem";
        Process openssl = new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .start();
        assertThat(openssl.waitFor()).isZero();
    }

    /** The messages about a node that is fit for production but for these lines. */
    private static String problems(String lines) throws IOException {
        String pair = "cert_file: \"%1$s/node.pem\", key_file: \"%1$s/node.key\"".formatted(directory);
        Path file = Files.writeString(
                directory.resolve("test.conf"),
                ("production: true\nhost: 127.0.0.1\nauthorization { token: STRONG }\n" + lines + "\n")
                        .replace("PAIR", pair)
                        .replace("AUTHORITY", "ca_file: \"" + directory + "/node.pem\"")
                        .replace("STRONG", STRONG));
        try {
            var _ = Configuration.load(Flags.parse(List.of("-c", file.toString())), name -> null);
            return "";
        } catch (ConfigException | Flags.UsageException e) {
            return e.getMessage();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http: 8222
            host: "::1", websocket { listen: "localhost:8080", no_tls: true }
            host: 0.0.0.0, tls { PAIR }, https: 8222
            host: 0.0.0.0, http: 8222, plaintext_allowed: [Client, monitoring]
            cluster { listen: "0.0.0.0:6222", tls { PAIR, AUTHORITY } }
            leafnodes { remotes: [{ url: "tls://hub.test" }] }
            authorization { token: "$2a$11$W2zko751KUvVy59mUTWmpOdWjpEm5qhcCZRd05GjI/sSOT.xtiHyG" }
            production: false, host: 0.0.0.0, authorization { token: t }
            """)
    void accepts(String lines) throws IOException {
        assertThat(problems(lines)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host: 0.0.0.0                                           | the client listener has no tls block
            host: node.test, tls { PAIR }, allow_non_tls: true      | allow_non_tls admits clients without TLS
            websocket { listen: "0.0.0.0:80", no_tls: true }        | plaintext_allowed: [websocket]
            http: "0.0.0.0:8222"                                    | plaintext_allowed: [monitoring]
            leafnodes { listen: "0.0.0.0:7422" }                    | leafnodes has no tls block
            leafnodes { remotes: [{ url: "nats://hub.test" }] }     | the leaf remote hub.test:7422 asks for no TLS
            cluster { port: 6222, routes: ["nats://n2.test:6222"] } | cluster has no tls block
            cluster { port: 6222, peer_listen: "0.0.0.0:6223" }     | cluster has no tls block
            cluster { listen: "0.0.0.0:6222", tls { PAIR } }        | cluster admits any node
            cluster { port: 6222, authorization { user: u, password: STRONG } } | have the same value
            gateway { name: g, listen: "0.0.0.0:7222" }             | gateway has no tls block
            authorization {}                                        | anybody may connect
            authorization { token: f3a91c07be5d42e }                | authorization.token has fewer than 16 characters
            accounts { A { users: [{ user: a, password: "Change-Me-f3a91c07be5d" }] } }, authorization {} | user "a" contains a well-known word
            jetstream { key: f3a91c07f3a91c07 }                     | jetstream.key repeats a few characters
            proxy_protocol { trusted: "0.0.0.0/0" }                 | proxy_protocol.trusted lets any peer
            plaintext_allowed: [http]                               | "http" is not one of client, websocket
            proxy_protocol { listeners: [client] }                  | needs the addresses or networks of the balancers
            proxy_protocol { trusted: [balancer.test] }             | neither an IP address nor a CIDR block
            proxy_protocol { trusted: "::1", listeners: cluster }   | "cluster" is not one of client, websocket, leafnodes
            file_check_interval: "99ms"                             | must be 0, or at least 100ms
            watch_operator: true                                    | watch_operator needs an operator
            """)
    void refuses(String lines, String message) throws IOException {
        assertThat(problems(lines)).contains(message).doesNotContain("f3a91c07");
    }

    @Test
    void namesEveryCauseAtOnce() throws IOException {
        assertThat(problems("host: 0.0.0.0, http: 8222, authorization { token: t }")
                        .lines())
                .hasSize(3)
                .allMatch(line -> line.contains("production: "));
    }
}
