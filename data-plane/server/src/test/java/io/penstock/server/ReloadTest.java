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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http: "%s:1"                                              | a      | b      | HTTPHost
            http_base_path: %s                                        | a      | b      | HTTPBasePath
            max_subscriptions: %s                                     | 1      | 2      | MaxSubs
            max_subscription_tokens: %s                               | 1      | 2      | MaxSubTokens
            max_closed_clients: %s                                    | 1      | 2      | MaxClosedClients
            no_header_support: %s                                     | false  | true   | NoHeaderSupport: old=false
            allow_non_tls: %s                                         | false  | true   | AllowNonTLS
            lame_duck_duration: "%s"                                  | 1m     | 2m     | LameDuckDuration
            lame_duck_grace_period: "%s"                              | 1s     | 2s     | LameDuckGracePeriod
            cluster { listen: "%s" }                                  | a:1    | b:1    | Cluster.Host
            cluster { listen: "%s" }                                  | a:1    | a:2    | Cluster.Port
            cluster { port: 1, peer_listen: "%s" }                    | a:2    | a:3    | Cluster.PeerListen
            leafnodes { listen: "%s" }                                | a:1    | a:2    | LeafNode.Listen
            default_js_domain { "$G": %s }                            | a      | b      | JsAccDefaultDomain
            feature_flags { f: %s }                                   | false  | true   | FeatureFlags
            no_system_account: %s                                     | false  | true   | NoSystemAccount
            websocket { no_tls: true, port: %s }                      | 1      | 2      | Websocket
            websocket { no_tls: true, port: 1, same_origin: %s }      | false  | true   | Websocket
            websocket { no_tls: true, port: 1, origin: "http://%s" }  | a      | b      | Websocket
            websocket { no_tls: true, port: 1, token_cookie: %s }     | a      | b      | Websocket
            authorization { users: [{user: a}] }, no_auth_user: "%s"  | ''     | a      | NoAuthUser
            authorization { users: [{user: a}] }, no_auth_user: "%s"  | a      | ''     | NoAuthUser
            jetstream { max_file: %s }                                | 2      | 1      | decreasing
            jetstream { %s: 2 }                                       | max_file | max_buffered_msgs | jetstream dynamic
            jetstream { unique_tag: %s }                              | a      | b      | JetStreamUniqueTag
            jetstream { replace_after: "%s" }                         | 1s     | 2s     | JetStreamReplaceAfter
            jetstream { linger: "%s" }                                | 1ms    | 2ms    | JetStreamLinger
            jetstream { strict: %s }                                  | true   | false  | NoJetStreamStrict: old=false
            jetstream { sync_interval: "%s" }                         | always | 2m     | SyncAlways
            jetstream { sync_interval: "%s" }                         | 1s     | 2s     | SyncInterval
            jetstream { request_queue_limit: %s }                     | 1      | 2      | JetStreamRequestQueueLimit
            resolver: MEMORY, operator: "eyJa.b.%s"                   | c      | d      | TrustedOperators
            operator: "eyJa.b.c", resolver { type: %s, dir: d }       | memory | full   | AccountResolver
            """)
    void namesTheSettingThatNeedsARestart(String file, String old, String next, String name) {
        assertThatThrownBy(() -> between(file.replace("%s", old), file.replace("%s", next)))
                .hasMessageStartingWith("config reload not supported for " + name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            trace: %s                                                     | false | true  | trace = true
            logtime: %s                                                   | true  | false | logtime = false
            log_file: %s                                                  | a     | b     | log_file = b
            max_control_line: %s                                          | 512   | 1024  | max_control_line = 1024
            max_connect_line: %s                                          | 512   | 1024  | max_connect_line = 1024
            ping_max: %s                                                  | 1     | 2     | ping_max = 2
            write_deadline: "%s"                                          | 1s    | 2s    | write_deadline = 2s
            no_fast_producer_stall: %s                                    | false | true  | fast producers will not be stalled
            proxy_protocol { trusted: "10.0.0.%s" }                       | 1     | 2     | proxy_protocol
            pid_file: %s                                                  | a     | b     | pid_file = b
            server_tags: %s                                               | a     | b     | tags
            server_metadata { k: %s }                                     | a     | b     | metadata
            leafnodes { port: 1, isolate: %s }                            | false | true  | leafnodes
            cluster { port: 1, no_advertise: %s }                         | false | true  | cluster no_advertise = true
            cluster { port: 1, pool_size: %s }                            | 1     | 2     | cluster pool_size = 2
            cluster { port: 1, accounts: %s }                             | A     | B     | cluster accounts = [B]
            cluster { port: 1, compression: %s }                          | fast  | best  | cluster compression = s2_best
            cluster { port: 1, permissions { import: %s } }               | a     | b     | cluster permissions
            cluster { port: 1, authorization { user: u, password: %s } }  | a     | b     | cluster authorization
            jetstream { max_mem: %s }                                     | 1     | 2     | JetStream max_mem_store = 2
            jetstream { max_file: %s }                                    | 1     | 2     | JetStream max_file_store = 2
            jetstream { log_retention: %s }                               | 2     | 1     | JetStream log_retention = 1
            jetstream { copy_rate: %s }                                   | 1M    | 0     | JetStream copy_rate = 0
            jetstream { limits { max_ack_pending: %s } }                  | 1     | 2     | JetStream limits
            jetstream { limits { batch { max_msgs: %s } } }               | 1     | 2     | JetStream limits
            """)
    void changesOneSettingAndLeavesUsersAlone(String file, String old, String next, String change) throws Exception {
        assertThat(between(file.replace("%s", old), file.replace("%s", next)))
                .isEqualTo(new Reload(List.of(change), false));
    }

    @Test
    void putsAccountsIntoForceAgainWhenWhatTheyDependOnMayHaveChanged() throws Exception {
        String trusted = "operator: \"eyJa.b.c\", resolver: ";

        assertThat(between("jetstream: false", "jetstream: true"))
                .isEqualTo(new Reload(List.of("JetStream = true"), true));
        assertThat(between("cluster { name: a }", "cluster { name: b }"))
                .isEqualTo(new Reload(List.of("cluster name = b"), true));
        for (String resolver : List.of("MEMORY", "URL(http://h/)")) {
            assertThat(between(trusted + "MEMORY", trusted + resolver))
                    .isEqualTo(new Reload(List.of("accounts"), true));
        }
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
