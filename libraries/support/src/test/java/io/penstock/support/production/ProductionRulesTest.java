package io.penstock.support.production;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProductionRulesTest {
    private static final String FIT = """
            penstock.production=true
            quarkus.http.host=0.0.0.0
            quarkus.http.insecure-requests=disabled
            quarkus.tls.key-store.pem.0.cert=tls.crt
            quarkus.datasource.jdbc.url=jdbc:postgresql://db.test/app?sslmode=verify-full&sslrootcert=ca.pem
            quarkus.datasource.username=app
            quarkus.datasource.password=f3a91c07be5d42e68d1b7a90
            quarkus.flyway.username=owner
            quarkus.mailer.host=mail.test
            quarkus.mailer.start-tls=REQUIRED
            penstock.public-url=https://console.test
            penstock.broker.urls=tls://a.test:4222, tls://b.test:4222
            penstock.statement.secret=q8Zl0m3T1xU7uQe9cB+4sYhJ2nVdKw6fGaR5pXoLtME=
            penstock.stripe.api-base=https://api.stripe.com
            """;

    /** @param changes settings separated by semicolons */
    private static List<String> problems(String changes) {
        Map<String, String> values = new HashMap<>();
        for (String line : (FIT + changes).split("[\n;]", 0)) {
            String[] setting = line.strip().split("=", 2);
            values.put(setting[0], setting[1]);
        }
        return ProductionCheck.problems(key -> Optional.ofNullable(values.get(key)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            penstock.production=ON
            quarkus.mailer.start-tls=OPTIONAL; quarkus.mailer.ssl=true
            quarkus.mailer.start-tls=OPTIONAL; quarkus.mailer.host=localhost
            quarkus.oidc.tls.verification=required
            quarkus.tls.key-store.pem.0.cert=; quarkus.tls.key-store.p12.path=tls.p12
            quarkus.datasource.jdbc.url=jdbc:postgresql://db.test/app; quarkus.datasource.jdbc.additional-jdbc-properties.sslmode=verify-full
            penstock.production=false; penstock.clock.movable=true
            penstock.production=; penstock.clock.movable=true
            quarkus.http.host=::1; quarkus.tls.key-store.pem.0.cert=
            quarkus.datasource.jdbc.url=jdbc:postgresql://localhost:5432,[::1]/app
            penstock.broker.urls=nats://127.0.0.1:4222,localhost:4222
            quarkus.mailer.start-tls=OPTIONAL; quarkus.mailer.tls=true
            quarkus.mailer.start-tls=OPTIONAL; penstock.tls.plaintext-allowed=quarkus.http.host, quarkus.mailer.host
            quarkus.flyway.username=app; quarkus.flyway.password=f3a91c07be5d42e68d1b7a90
            penstock.client-urls=nats://a.test:4222; penstock.tls-required=true
            penstock.rate-limit.factor=0.5; penstock.alerts.webhook-allow=10.1.0.0/16
            quarkus.http.proxy.use-proxy-protocol=true; quarkus.http.proxy.trusted-proxies=10.0.0.0/8
            """)
    void accepts(String changes) {
        assertThat(problems(changes)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            penstock.production=ture | penstock.production is "ture"
            quarkus.tls.key-store.pem.0.cert= | quarkus.http.host is not a loopback address, and the listener has no
            quarkus.http.insecure-requests=redirect | plain HTTP is on
            quarkus.datasource.jdbc.url=jdbc:postgresql://db.test/app?password=hidden | does not verify
            quarkus.datasource.jdbc.url=jdbc:postgresql://localhost,db.test/app?sslmode=require | does not verify
            quarkus.flyway.jdbc-url=jdbc:postgresql://db.test/app?sslmode=verify-ca | quarkus.flyway.jdbc-url does
            penstock.broker.urls=tls://a.test,nats://u:hidden@b.test:4222 | penstock.broker.urls reaches b.test
            penstock.broker.urls=opentls://a.test | without verified TLS
            penstock.broker.urls=127.0.0.1.test:4222 | without verified TLS
            penstock.regions=eu,us; penstock.region.us.broker-urls=nats://c.test | penstock.region.us.broker-urls
            penstock.websocket-urls=ws://a.test | use wss://
            quarkus.datasource.jdbc.url=jdbc:postgresql://db.test/app?sslmode=verify-full&sslfactory=org.postgresql.ssl.NonValidatingFactory | does not verify
            penstock.client-urls=nats://a.test | use tls://
            penstock.identity-url=http://id.test | penstock.identity-url
            penstock.traces.endpoint=http://traces.test | penstock.traces.endpoint
            quarkus.keycloak.admin-client.server-url=http://id.test | admin-client.server-url
            quarkus.mailer.trust-all=true | accepts any certificate
            penstock.mqtt-urls=mqtt://a.test | use mqtts://
            penstock.account-service.url=http://keys.test:8081 | use https://
            penstock.keystore.transit.url=http://vault.test | penstock.keystore.transit.url
            quarkus.oidc.auth-server-url=http://id.test/realms/penstock | quarkus.oidc.auth-server-url
            penstock.public-url=http://127.0.0.1:8080 | penstock.public-url is not an https://
            quarkus.mailer.start-tls=OPTIONAL | quarkus.mailer.host may be reached without TLS
            quarkus.tls.trust-all=yes | accepts any certificate
            quarkus.oidc.tls.verification=none | weakens the check
            quarkus.http.proxy.proxy-address-forwarding=true | lets any peer claim
            quarkus.http.proxy.use-proxy-protocol=true; quarkus.http.proxy.trusted-proxies=::/0 | lets any peer claim
            penstock.session.secret=AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA= | is not 32 random bytes
            penstock.session.secret=AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8= | is not 32 random bytes
            penstock.session.secret=dGVzdC1vbmx5LXNlY3JldC1vZi0zMi1ieXRlcy0hISE= | is not 32 random bytes
            penstock.statement.secret-alternate=hidden! | is not 32 random bytes
            penstock.session.secret=q8Zl0m3T1xU7uQe9cB+4sYhJ2nVdKw6fGaR5pXoLtME= | have the same value
            quarkus.flyway.password=f3a91c07be5d42e68d1b7a90 | have the same value
            quarkus.oidc.credentials.secret=not-set | has fewer than 16 characters
            quarkus.datasource.password=hidden-Pass_word-2027 | contains a well-known word
            penstock.keystore.transit.token=hiddenhiddenhidden | repeats a few characters
            penstock.clock.movable=true | penstock.clock.movable
            penstock.stripe.secret-key=sk_test_hidden | test mode
            penstock.stripe.api-base=http://127.0.0.1:12111 | penstock.stripe.api-base
            penstock.rate-limit.factor=1000 | raises the limits
            penstock.alerts.webhook-allow=10.1.0.0/16,127.0.0.2/32 | reach this machine
            quarkus.mailer.mock=true | sends none
            """)
    void refuses(String changes, String message) {
        assertThat(problems(changes))
                .singleElement()
                .asString()
                .contains(message)
                .doesNotContain("hidden");
    }

    @Test
    void namesEveryCauseAtOnce() {
        assertThat(problems(
                        "penstock.clock.movable=true; penstock.billing.secret=x; penstock.billing.url=http://b.test"))
                .extracting(problem -> problem.substring(0, problem.indexOf(' ')))
                .containsExactly("penstock.billing.secret", "penstock.billing.url", "penstock.clock.movable");
    }

    @Test
    void acceptsWhatTheRecommendedCommandsMake() {
        Random random = new Random(1);
        byte[] bytes = new byte[32];
        for (int i = 0; i < 500; i++) {
            random.nextBytes(bytes);
            assertThat(problems("penstock.session.secret=" + Base64.getEncoder().encodeToString(bytes)
                            + "; quarkus.flyway.password=" + HexFormat.of().formatHex(bytes, 0, 24)))
                    .isEmpty();
        }
    }
}
