package io.penstock.controlplane.monitoring.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.testing.TestingReceiver;
import io.penstock.controlplane.testing.TestingResolver;
import io.penstock.egress.AddressPolicy;
import io.penstock.egress.WebhookSignature;
import io.penstock.egress.WebhookUrl;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.PfxOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Posts to the test's own listeners. The one on 127.0.0.1 stands for the service's network. */
class WebhooksTest {
    private static final Vertx VERTX = Vertx.vertx();
    private static final Duration PATIENT = Duration.ofSeconds(60);

    private final TestingResolver resolver = new TestingResolver();
    private final TestingReceiver outside = new TestingReceiver(TestingReceiver.ALLOWED);
    private final TestingReceiver inside = new TestingReceiver("127.0.0.1");
    private final Webhooks webhooks = webhooks(new HttpClientOptions(), PATIENT);

    WebhooksTest() throws IOException {}

    @AfterEach
    void nothingReachedTheInside() {
        outside.close();
        inside.close();
        assertThat(inside.requests()).isEmpty();
    }

    @AfterAll
    static void stop() {
        VERTX.close();
    }

    @Test
    void connectsToTheCheckedAddressAfterOneLookup() {
        resolver.set("hooks.test", TestingReceiver.ALLOWED);
        assertThat(post(webhooks, "http://hooks.test:" + outside.port() + "/a?b=c"))
                .isEqualTo(new Webhooks.Result.Answered(204, "", null));
        assertThat(resolver.asked()).containsExactly("hooks.test");
        TestingReceiver.Request got = outside.requests().getFirst();
        assertThat(List.of(got.target(), got.body(), got.headers().getFirst("Host")))
                .containsExactly("/a?b=c", "{\"é\":1}", "hooks.test:" + outside.port());
    }

    @Test
    void checksEveryAddressAgainAtEachDelivery() {
        String url = "http://hooks.test:" + inside.port() + "/";
        resolver.set("hooks.test", TestingReceiver.ALLOWED);
        webhooks.check(WebhookUrl.parse(url));
        Webhooks.Result refused =
                new Webhooks.Result.Unanswered("hooks.test is unknown, or has an address that is not public");
        resolver.set("hooks.test", "127.0.0.1");
        assertThat(post(webhooks, url)).isEqualTo(refused);
        resolver.set("hooks.test", TestingReceiver.ALLOWED, "127.0.0.1");
        assertThat(post(webhooks, url)).isEqualTo(refused);
        resolver.set("hooks.test");
        assertThat(post(webhooks, url)).isEqualTo(refused);
    }

    @Test
    void refusesLiteralsOfTheInside() {
        assertThat(post(webhooks, inside.url())).isInstanceOf(Webhooks.Result.Unanswered.class);
        assertThat(post(webhooks, "http://[::ffff:127.0.0.1]:" + inside.port()))
                .isInstanceOf(Webhooks.Result.Unanswered.class);
    }

    @Test
    void aPublicAddressNeedsTls() {
        assertThatThrownBy(() -> webhooks.check(WebhookUrl.parse("http://11.0.0.1/")))
                .hasMessageContaining("https://");
    }

    @Test
    void followsNoRedirect() {
        outside.redirectTo(inside.url());
        assertThat(post(webhooks, outside.url())).isEqualTo(new Webhooks.Result.Answered(307, "", null));
    }

    @Test
    void givesUpOnASilentReceiver() {
        outside.neverAnswer();
        assertThat(post(webhooks(new HttpClientOptions(), Duration.ofMillis(200)), outside.url()))
                .isInstanceOf(Webhooks.Result.Unanswered.class);
    }

    @Test
    void verifiesTheCertificateAgainstTheName(@TempDir Path folder)
            throws IOException, InterruptedException, GeneralSecurityException {
        Path store = folder.resolve("store.p12");
        char[] password = "password".toCharArray();
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=hooks.test",
                        "-ext",
                        "san=dns:hooks.test",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        "password")
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(store.toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        Webhooks trusting = webhooks(
                new HttpClientOptions()
                        .setTrustOptions(
                                new PfxOptions().setPath(store.toString()).setPassword("password")),
                PATIENT);
        resolver.set("hooks.test", TestingReceiver.ALLOWED);
        resolver.set("other.test", TestingReceiver.ALLOWED);
        try (TestingReceiver secure = TestingReceiver.withTls(context)) {
            assertThat(post(trusting, "https://hooks.test:" + secure.port()))
                    .isEqualTo(new Webhooks.Result.Answered(204, "", null));
            assertThat(post(trusting, "https://other.test:" + secure.port()).toString())
                    .contains("TLS handshake");
            assertThat(post(webhooks, "https://hooks.test:" + secure.port()).toString())
                    .contains("TLS handshake");
            assertThat(secure.requests()).hasSize(1);
        }
    }

    @Test
    void signsLikeTheStandardWebhooksLibraries() {
        byte[] key = Base64.getDecoder().decode("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw");
        assertThat(WebhookSignature.headers(
                        key,
                        "msg_p5jXN8AQM9LWM0D4loKWxJek",
                        Instant.ofEpochSecond(1614265330),
                        "{\"test\": 2432232314}"))
                .containsEntry("webhook-signature", "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }

    private Webhooks webhooks(HttpClientOptions options, Duration limit) {
        return new Webhooks(
                VERTX,
                resolver,
                new AddressPolicy(List.of(TestingReceiver.ALLOWED), List.of(), List.of()),
                options,
                limit);
    }

    private static Webhooks.Result post(Webhooks client, String url) {
        return client.post(WebhookUrl.parse(url), Map.of(), "{\"é\":1}");
    }
}
