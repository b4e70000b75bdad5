package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The control plane starts while the identity provider is away, and says so. */
@QuarkusTest
@TestProfile(IdentityProviderAwayTest.Profile.class)
class IdentityProviderAwayTest extends ApiTest {
    @Test
    void callsThatNeedItMayBeRetried() {
        ApiClient api = new ApiClient(base);
        for (String mode : List.of("answer", "hang up")) {
            System.setProperty(TestingUnavailableProvider.MODE, mode);
            assertThat(List.of(
                            api.unchecked("GET", "/auth/login?redirect=/", null, Map.of()),
                            api.call("GET", "/v1/me", null, Map.of("Cookie", "q_session=kept")),
                            api.post("/v1/signup", Map.of("email", "a@tenants.test"))))
                    .allSatisfy(IdentityProviderAwayTest::assertUnavailable);
        }
    }

    private static void assertUnavailable(Answer answer) {
        assertThat(answer.status())
                .as("%s %s", answer.raw().uri(), answer.body())
                .isEqualTo(503);
        assertThat(answer.text("retryable")).isEqualTo("true");
        assertThat(answer.header("Set-Cookie")).isNull();
    }

    /** The real OIDC and admin clients. */
    public static class Profile extends QuickProfile {
        @Override
        public Map<String, String> getConfigOverrides() {
            Map<String, String> config = new HashMap<>(super.getConfigOverrides());
            config.put("quarkus.oidc.tenant-enabled", "true");
            return config;
        }

        @Override
        public Set<Class<?>> getEnabledAlternatives() {
            return Set.of(TestingAccountService.class, TestingBroker.class);
        }

        @Override
        public List<TestResourceEntry> testResources() {
            return List.of(
                    new TestResourceEntry(PostgresResource.class),
                    new TestResourceEntry(TestingUnavailableProvider.class));
        }
    }

    /** Answers 503 or closes the connection, as a proxy in front of a stopped identity provider does. */
    public static class TestingUnavailableProvider implements QuarkusTestResourceLifecycleManager {
        static final String MODE = "penstock.test.provider-mode";

        private HttpServer server;

        @Override
        public Map<String, String> start() {
            try {
                server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
            server.createContext("/", exchange -> {
                if (!"hang up".equals(System.getProperty(MODE))) {
                    exchange.sendResponseHeaders(503, -1);
                }
                exchange.close();
            });
            server.start();
            String url = "http://127.0.0.1:" + server.getAddress().getPort();
            return Map.of(
                    "quarkus.oidc.auth-server-url",
                    url + "/realms/penstock",
                    "quarkus.keycloak.admin-client.server-url",
                    url);
        }

        @Override
        public void stop() {
            server.stop(0);
        }
    }
}
