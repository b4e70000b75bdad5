package io.penstock.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.server.config.Configuration;
import io.penstock.server.config.Flags;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.config.syntax.ConfigException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReloadTest {
    @TempDir
    private Path directory;

    private ServerOptions options(String text) throws Exception {
        Path file = directory.resolve("test.conf");
        Files.writeString(file, text);
        return Configuration.load(Flags.parse(List.of("-c", file.toString())), name -> null)
                .options();
    }

    private Reload between(String old, String next) throws Exception {
        return Reload.between(options(old), options(next));
    }

    @Test
    void findsNoChangeInTheSameFile() throws Exception {
        Reload reload = between("port: -1\ndebug: true", "port: -1\ndebug: true");

        assertThat(reload.changes()).isEmpty();
        assertThat(reload.auth()).isFalse();
    }

    @Test
    void changesTheArchivesCredentialsButNotItsPlace() throws Exception {
        String old = """
                jetstream { archive { endpoint: "http://127.0.0.1:1", bucket: one, access_key: id, secret_key: hush } }
                """;

        assertThat(between(old, old).changes()).isEmpty();
        assertThat(between(old, old.replace("hush", "other")).changes()).containsExactly("JetStream archive access");
        for (String next : List.of(old.replace("one", "two"), "jetstream {}", "jetstream { archive { dir: d } }")) {
            assertThatThrownBy(() -> between(old, next))
                    .hasMessageContaining("not supported for JetStreamArchive")
                    .hasMessageNotContaining("hush");
        }
    }

    @Test
    void changesMqttLimitsAndCredentialsButNotItsListener() throws Exception {
        String old = "jetstream {}, mqtt { port: 1883, max_ack_pending: 5, authorization { token: one } }";

        assertThat(between(old, old).changes()).isEmpty();
        assertThat(between(old, old.replace("5", "6")).changes()).containsExactly("mqtt");
        assertThat(between(old, old.replace("one", "two")).auth()).isTrue();
        for (String next : List.of(old.replace("1883", "1884"), "jetstream {}")) {
            assertThatThrownBy(() -> between(old, next)).hasMessageContaining("not supported for MQTT");
        }
    }

    @Test
    void namesWhatChanged() throws Exception {
        Reload reload = between(
                "port: 1\nmax_payload: 1MB",
                "port: 1\nmax_payload: 2MB\nping_interval: \"5s\"\ndebug: true\nmax_connections: 9");

        assertThat(reload.changes())
                .containsExactly("debug = true", "max_connections = 9", "max_payload = 2097152", "ping_interval = 5s");
    }

    @Test
    void changesAGatewayButNotItsNameOrAddress() throws Exception {
        String east = "gateway { name: east, port: 1 }";

        assertThat(between(east, east).changes()).isEmpty();
        assertThat(between(east, "gateway { name: east, port: 1, gateways: [{name: west, url: \"nats://w\"}] }")
                        .changes())
                .containsExactly("gateway");
        for (String next :
                new String[] {"gateway { name: west, port: 1 }", "gateway { name: east, port: 2 }", "debug: true"}) {
            assertThatThrownBy(() -> between(east, next))
                    .hasMessageStartingWith("config reload not supported for Gateway: old=east at 0.0.0.0:1");
        }
    }

    @Test
    void changesMeteringButNotItsAccount() throws Exception {
        String base = "jetstream: true\naccounts { M { jetstream: enabled }, N { jetstream: enabled } }\n";
        String metered = base + "metering { account: M }";

        assertThat(between(metered, base + "metering { account: M, interval: \"1s\" }")
                        .changes())
                .contains("metering");
        assertThatThrownBy(() -> between(metered, base + "metering { account: N }"))
                .hasMessage("config reload not supported for Metering.Account: old=M, new=N");
        assertThatThrownBy(() -> between(base, metered)).hasMessageContaining("Metering.Account: old=none, new=M");
    }

    @Test
    void readsTheNumberOfLoopsAndKeepsIt() throws Exception {
        assertThat(options("jetstream { loops: 5 }").jetStream().loops()).isEqualTo(5);
        for (String wrong : new String[] {"0", "65", "1.5", "auto"}) {
            assertThatThrownBy(() -> options("jetstream { loops: " + wrong + " }"))
                    .hasMessageContaining("loops must be a whole number from 1 to 64");
        }
        assertThatThrownBy(() -> between("jetstream { loops: 2 }", "jetstream { loops: 3 }"))
                .hasMessage("config reload not supported for JetStreamLoops: old=2, new=3");
    }

    @Test
    void carriesChangedUsers() throws Exception {
        Reload reload = between(
                "accounts { A { users: [ {user: a, password: p} ] } }",
                "accounts { A { users: [ {user: a, password: q} ] } }");

        assertThat(reload.auth()).isTrue();
        assertThat(reload.changes()).contains("accounts");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "port: 1|port: 2|Port: old=1, new=2",
                "host: a|host: b|Host: old=a, new=b",
                "server_name: a|server_name: b|ServerName: old=a, new=b",
                "max_pending: 32MB|max_pending: 64MB|MaxPending: old=33554432, new=67108864",
                "http_port: 1|http_port: 2|HTTPPort: old=1, new=2",
                "jetstream { store_dir: /a }|jetstream { store_dir: /b }|jetstream storage directory",
                "jetstream { max_mem: 2M }|jetstream { max_mem: 1M }|decreasing jetstream max memory and store",
                "jetstream { max_mem: 2M }|jetstream { }|jetstream dynamic max memory and store",
                "jetstream {}; cluster { name: a }|jetstream {}; cluster { name: b }|Cluster.Name: old=a, new=b",
                "jetstream { }|jetstream { key: secret }|JetStreamKey",
                "port: 1|port: 1; jetstream { domain: a }|JetStreamDomain: old=, new=a",
                "accounts { S {} }|accounts { S {} }; system_account: S|SystemAccount: old=$SYS, new=S",
                "jetstream { domain: a }|jetstream { domain: b }|JetStreamDomain: old=a, new=b",
                "port: 1|port: 1; resolver: MEMORY; trusted_keys: OAAACAQDAQCQMBYIBEFAWDANBYHRAEISCMKBKFQXDAMRUGY4DUPB7JSU"
                        + "|moving to or from an account resolver"
            })
    void refusesTheWholeReloadWhenOneChangeNeedsARestart(String old, String next, String message) {
        assertThatThrownBy(() -> between(old, next))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("config reload not supported for " + message);
    }

    @Test
    void aQueueBoundOfZeroIsTheDefault() throws Exception {
        assertThat(options("jetstream { request_queue_limit: 0, max_buffered_msgs: 0, max_buffered_size: 0 }")
                        .jetStream())
                .isEqualTo(options("jetstream {}").jetStream());
    }

    @Test
    void takesListsInAnotherOrder() throws Exception {
        String listener = "websocket { port: 1, no_tls: true, allowed_origins: [%s] }";

        assertThat(between(listener.formatted("'http://a', 'http://b'"), listener.formatted("'http://b', 'http://a'"))
                        .changes())
                .isEmpty();
    }

    @Test
    void letsADefaultUserGoOnlyWithTheUser() throws Exception {
        String both = "no_auth_user: a\naccounts { A { users: [ {user: a, password: p}, {user: b, password: p} ] } }";
        String userKept = "accounts { A { users: [ {user: a, password: p}, {user: b, password: p} ] } }";
        String userGone = "accounts { A { users: [ {user: b, password: p} ] } }";

        assertThat(between(both, userGone).auth()).isTrue();
        assertThatThrownBy(() -> between(both, userKept)).hasMessageContaining("NoAuthUser: old=a, new=");
    }
}
