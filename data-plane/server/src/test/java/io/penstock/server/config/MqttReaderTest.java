package io.penstock.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.options.MqttOptions;
import io.penstock.server.config.syntax.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttReaderTest {
    @TempDir
    private Path directory;

    private Configuration load(String line) throws Exception {
        Path file = Files.writeString(directory.resolve("test.conf"), "jetstream { domain: own }\n" + line + "\n");
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), name -> null);
    }

    private MqttOptions read(String line) throws Exception {
        return load(line).options().broker().mqtt();
    }

    @Test
    void readsDefaultsAndAliases() throws Exception {
        assertThat(read("mqtt {}")).isNull();
        assertThat(read("mqtt { port: 1883, max_ack_pending: 0 }")).isEqualTo(MqttOptions.plain("0.0.0.0", 1883));
        assertThat(read("""
                authorization { users: [{ user: d, password: p }] }
                MQTT {
                  Listen: "127.0.0.1:-1", no_auth_user: d, authentication { timeout: 3 }, max_inflight: 7
                  api_timeout: "9s", stream_replicas: 1, reject_qos2_publish: true, downgrade_qos2_subscribe: true
                  consumer_auto_cleanup: "2h", js_domain: own
                }
                """))
                .isEqualTo(new MqttOptions(
                        "127.0.0.1",
                        0,
                        null,
                        "d",
                        Duration.ofSeconds(3),
                        7,
                        Duration.ofSeconds(9),
                        1,
                        true,
                        true,
                        Duration.ofHours(2)));
    }

    @Test
    void warnsOfSettingsThatItIgnoresOrLowers() throws Exception {
        Configuration loaded = load("mqtt { port: 1, ack_wait: \"1m\", consumer_replicas: 1, max_ack_pending: 65535 }");

        assertThat(loaded.options().broker().mqtt().maxAckPending()).isEqualTo(32_767);
        assertThat(loaded.warnings().toString()).contains("ack_wait", "consumer_replicas", "lowered to 32767");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            prot: 1                                 | ''                                     | unknown field "prot"
            max_ack_pending: 65536                  | ''                                     | must be 0 to 65535
            js_api_timeout: "-1s"                   | ''                                     | must not be negative
            js_domain: hub                          | ''                                     | js_domain "hub" is not
            stream_replicas: 3                      | ''                                     | require a cluster
            stream_replicas: 6                      | ''                                     | at most 5
            no_auth_user: d                         | ''                                     | mqtt no_auth_user: "d"
            authorization { password: p }           | ''                                     | a password but no user
            authorization { user: u, token: secret }| ''                                     | a user and a token
            authorization { token: secret }         | authorization { users: [{ user: d }] } | not compatible with users
            ''                                      | jetstream: false                       | mqtt requires JetStream
            ''                                      | production: true                       | plaintext_allowed: [mqtt]
            """)
    void namesAMistake(String inside, String outside, String message) {
        assertThatThrownBy(() -> read("mqtt { port: 1883\n" + inside + "\n}\n" + outside))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }
}
