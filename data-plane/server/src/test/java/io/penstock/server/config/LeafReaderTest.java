package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.leaf.LeafCompression;
import io.penstock.broker.leaf.LeafOptions;
import io.penstock.broker.leaf.LeafRemote;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeafReaderTest {
    @TempDir
    Path directory;

    private LeafOptions load(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("server.conf"), text);
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), _ -> null)
                .options()
                .broker()
                .leaves();
    }

    @Test
    void readsRemotesWithTheDefaultsOfTheBlock() throws Exception {
        LeafOptions options = load("""
                leafnodes {
                  remotes: [{urls: ["TLS://u:p%40@hub", " nats-leaf://[::1]:1 "], Hub: true, compression: on}, {url: "ws://h/x/", disabled: true}]
                  dial_timeout: 7s, reconnect: 2
                }
                """);

        assertThat(options.listener()).isNull();
        assertThat(options.reconnect()).hasSeconds(2);
        assertThat(options.remotes()).singleElement().satisfies(remote -> {
            assertThat(remote).hasToString("[hub:7422, [::1]:1] for account $G");
            assertThat(remote.urls().getFirst().address().password()).isEqualTo("p@");
            assertThat(remote.urls().getFirst().tls()).isTrue();
            assertThat(remote.dialTimeout()).hasSeconds(7);
            assertThat(remote.flags()).containsExactly(LeafRemote.Flag.HUB);
            assertThat(remote.compression()).isEqualTo(LeafCompression.DEFAULT);
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            leaf { remotes: [{url: "hub:7422"}] }                                 | error parsing leafnode url
            leaf { remotes: [{account: "$G"}] }                                   | needs a valid 'url'
            leaf { remotes: [{urls: ["ws://a", "nats://b"]}] }                    | mix of websocket
            leaf { remotes: [{url: "nats://a"}, {url: "nats://a"}] }              | duplicate remote
            leaf { remotes: [{url: "nats://a", account: X}] }                     | cannot find local account "X"
            leaf { remotes: [{url: "nats://a", nkey: SUX}] }                      | Not a valid nkey
            leaf { remotes: [{url: "nats://a", deny_imports: "a..b"}] }           | not a valid subject
            leaf { remotes: [{url: "nats://a", jetstream_cluster_migrate: true}] } | "jetstream_cluster_migrate": moving
            leaf { remotes: [{url: "nats://a", hubb: true}] }                     | unknown field "hubb"
            leaf { port: 1, min_version: "2.7.0" }                                | 2.8.0 or later
            leaf { port: 1, authorization { user: u, users: [{user: v}] } }       | single user/pass and a users array
            leaf { port: 1, authorization { password: p } }                       | needs either 'user' or 'nkey'
            leaf { port: 1, authorization { user: u, proxy_required: true } }     | trusted proxies
            jetstream: true, default_js_domain { "$G": hub }                      | with enabled JetStream
            default_js_domain { "$SYS": hub }                                     | can not be in default_js_domain
            """)
    void namesWhatIsWrong(String text, String message) {
        assertThatThrownBy(() -> load(text)).hasMessageContaining(message);
    }
}
