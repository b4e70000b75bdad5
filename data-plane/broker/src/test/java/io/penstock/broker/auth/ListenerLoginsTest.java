package io.penstock.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.penstock.broker.AccountRegistry;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.auth.AuthorizationConfig.Mqtt;
import io.penstock.broker.client.ConnectJson;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.tls.TestingAuthority;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who a connection is by the users of the configuration, on each kind of listener. */
class ListenerLoginsTest {
    private static final NKeyPair KEY = TestingOperator.pair(KeyType.USER);
    private static final String HASH = BCrypt.withDefaults().hashToString(4, "p".toCharArray());
    private static final List<UserConfig> USERS = List.of(
            new UserConfig("site", null, null, null, List.of(), false),
            new UserConfig("web", null, null, null, List.of("WEBSOCKET"), false),
            new UserConfig("CN=web", null, null, null, List.of(), false),
            new UserConfig("hashed", HASH, null, null, List.of(), false),
            new UserConfig("proxied", "p", null, null, List.of(), true),
            new UserConfig(null, null, KEY.publicKey(), null, List.of(), false));

    @AutoClose
    private static TestingBroker broker;

    private static AccountRegistry accounts;

    @BeforeAll
    static void start() throws Exception {
        broker = TestingBroker.start(AuthConfig.OPEN);
        accounts = broker.broker().accounts();
        List.of("OWN", "PORT").forEach(accounts::getOrCreate);
    }

    private static ConnectRequest request(String fields) throws IOException {
        byte[] json = ("{" + fields.replace('\'', '"') + "}").getBytes(StandardCharsets.UTF_8);
        return ConnectJson.read(json, 0, json.length);
    }

    private static ConnectionInfo connection(ConnectionType type, String certified, String listenerUser)
            throws Exception {
        List<X509Certificate> shown = certified == null
                ? List.of()
                : List.of(TestingAuthority.root(certified).certificate());
        return new ConnectionInfo(
                1,
                ConnectionKind.CLIENT,
                type,
                "127.0.0.1",
                1,
                "nonce",
                certified != null,
                "",
                "",
                shown,
                listenerUser);
    }

    private static ConfigAuthenticator authenticator(String mapping, Mqtt mqtt, String noAuthUser) throws Exception {
        AuthorizationConfig block = new AuthorizationConfig(
                null,
                null,
                null,
                USERS,
                null,
                null,
                null,
                mapping.equals("tls"),
                mapping.equals("websocket"),
                null,
                mqtt);
        return new ConfigAuthenticator(
                new AuthConfig(block, List.of(), List.of(), noAuthUser, null, false, null), accounts, Runnable::run);
    }

    /** Null for a refusal. */
    private static String outcome(Consumer<Consumer<AuthResult>> login) throws Exception {
        CompletableFuture<AuthResult> answer = new CompletableFuture<>();
        login.accept(answer::complete);
        return answer.get(60, TimeUnit.SECONDS) instanceof AuthResult.Accepted user
                ? user.identity().user() + "@" + user.account().name()
                : null;
    }

    private static String client(Authenticator users, String fields, ConnectionInfo connection) throws Exception {
        ConnectRequest request = request(fields);
        return outcome(answer -> users.authenticate(request, connection, answer));
    }

    @ParameterizedTest
    @CsvSource({
        "tls, STANDARD, site, site@$G",
        "tls, LEAFNODE, site, site@$G",
        "tls, STANDARD, nobody,",
        "tls, STANDARD, ,",
        "tls, STANDARD, web, CN=web@$G",
        "tls, WEBSOCKET, site,",
        "websocket, WEBSOCKET, web, web@$G",
        "websocket, MQTT_WS, site, site@$G",
        "websocket, MQTT, site,",
        "websocket, STANDARD, site,",
        "mqtt, MQTT, site, site@$G",
        "mqtt, MQTT_WS, site, site@$G",
        "mqtt, WEBSOCKET, site,",
        "none, STANDARD, web, site@$G"
    })
    void aCertificateNamesTheUserOnlyOnAListenerThatMapsIt(
            String mapping, ConnectionType type, String certified, String user) throws Exception {
        Authenticator users = authenticator(mapping, new Mqtt(null, null, null, mapping.equals("mqtt")), null);
        assertThat(client(users, "'user':'site'", connection(type, certified, null)))
                .isEqualTo(user);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            STANDARD | 'user':'hashed','pass':'p'               | hashed@$G
            STANDARD | 'user':'hashed','pass':'q'               |
            STANDARD | 'user':'unknown','pass':'p'              |
            STANDARD | 'user':'proxied','pass':'p'              |
            STANDARD | 'user':'hashed','pass':'p','account':'A' |
            STANDARD | 'nkey':'UNKNOWN'                         |
            STANDARD | 'user':'device','pass':'d'               |
            MQTT     | 'user':'device','pass':'d'               | device@$G
            MQTT_WS  | 'user':'device','pass':'p'               |
            MQTT     | 'user':'hashed','pass':'p'               |
            """)
    void theUserOfTheMqttBlockReplacesTheServersThere(ConnectionType type, String fields, String user)
            throws Exception {
        Authenticator users = authenticator("none", new Mqtt("device", "d", null, false), null);
        assertThat(client(users, fields, connection(type, null, null))).isEqualTo(user);
    }

    @Test
    void aListenersDefaultUserComesBeforeTheServers() throws Exception {
        Authenticator users = authenticator("none", Mqtt.NONE, KEY.publicKey());
        ConnectionInfo plain = connection(ConnectionType.STANDARD, null, null);
        assertThat(client(users, "", plain)).isEqualTo(KEY.publicKey() + "@$G");
        assertThat(client(users, "'pass':'p'", plain)).isNull();
        assertThat(client(users, "", connection(ConnectionType.WEBSOCKET, null, "web")))
                .isEqualTo("web@$G");
        assertThat(users.acceptsImplicit(ConnectionType.STANDARD)).isTrue();
        assertThat(authenticator("none", Mqtt.NONE, null).acceptsImplicit(ConnectionType.STANDARD))
                .isFalse();
    }

    private static String leaf(
            List<LeafListener.User> users, String account, boolean maps, String fields, String certified)
            throws Exception {
        LeafListener.Authorization block = new LeafListener.Authorization(users, account, maps, Duration.ofMinutes(1));
        Authenticator open = new ConfigAuthenticator(AuthConfig.OPEN, accounts, Runnable::run);
        ConnectRequest request = request(fields);
        ConnectionInfo connection = connection(ConnectionType.LEAFNODE, certified, null);
        return outcome(answer -> LeafUsers.authenticate(block, open, accounts, request, connection, answer));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PORT | false | 'user':'own','pass':'p'   |       | own@OWN
            PORT | false | 'user':'own','pass':'q'   | own   |
            PORT | false | 'user':'plain','pass':'q' |       | plain@PORT
                 | false | 'user':'plain','pass':'q' |       | plain@$G
            GONE | false | 'user':'plain','pass':'q' |       |
            PORT | false | 'user':'other','pass':'p' |       |
            PORT | false | ""                        |       |
            PORT | true  | 'user':'plain'            | own   | own@OWN
            PORT | true  | 'user':'own','pass':'p'   | other |
            PORT | true  | 'user':'own','pass':'p'   |       |
            """)
    void theLeafPortHasUsersOfItsOwn(String account, boolean maps, String fields, String certified, String user)
            throws Exception {
        List<LeafListener.User> users = List.of(
                new LeafListener.User("own", HASH, null, "OWN"), new LeafListener.User("plain", "q", null, null));
        assertThat(leaf(users, account, maps, fields, certified)).isEqualTo(user);
    }

    @Test
    void aLeafsNkeySignsTheNonceAndCountsForNothingWhereCertificatesAreMapped() throws Exception {
        List<LeafListener.User> users = List.of(new LeafListener.User(null, null, KEY.publicKey(), "OWN"));
        String fields = "'nkey':'" + KEY.publicKey() + "','sig':'%s'";
        String signed = fields.replace("%s", TestingOperator.signature(KEY, "nonce"));
        assertThat(leaf(users, null, false, signed, null)).isEqualTo(KEY.publicKey() + "@OWN");
        assertThat(leaf(users, null, true, signed, "other")).isNull();
        assertThat(leaf(users, null, false, fields.replace("%s", TestingOperator.signature(KEY, "other")), null))
                .isNull();
    }

    @Test
    void anAnonymousLeafJoinsTheAccountOfItsPort() throws Exception {
        assertThat(leaf(List.of(), "PORT", false, "", null)).isEqualTo("@PORT");
        assertThat(leaf(List.of(), null, false, "", null)).isEqualTo("@$G");
    }
}
