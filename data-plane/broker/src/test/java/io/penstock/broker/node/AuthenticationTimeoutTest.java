package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.testing.TestingWire;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AuthenticationTimeoutTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    @Test
    void coversTheWaitForConnectButNotTheCheck() throws Exception {
        TestingAuthenticator slow = new TestingAuthenticator();
        try (TestingServer server = TestingServer.start(
                        TestingServer.options().authTimeout(TIMEOUT).build(), broker -> broker.setAuthenticator(slow));
                TestingWire prompt = TestingWire.connect(server.port(), "")) {
            Consumer<AuthResult> answer = slow.asked.get(60, TimeUnit.SECONDS);
            // A later connection runs into the timeout, so that of the first one has passed too.
            try (TestingWire silent = TestingWire.open(server.port())) {
                assertThat(silent.next()).isEqualTo("-ERR 'Authentication Timeout'");
            }

            answer.accept(new AuthResult.Accepted(
                    server.broker.accounts().getOrCreate("A"),
                    Identity.ofUser("u"),
                    Permissions.ALL,
                    UserLimits.UNLIMITED));

            assertThat(prompt.isQuiet()).isTrue();
        }
    }

    /** Leaves the answer to the test. */
    private static final class TestingAuthenticator implements Authenticator {
        private final CompletableFuture<Consumer<AuthResult>> asked = new CompletableFuture<>();

        @Override
        public boolean announcesAuthentication(ConnectionType type) {
            return true;
        }

        @Override
        public boolean needsNonce() {
            return false;
        }

        @Override
        public boolean acceptsImplicit(ConnectionType type) {
            return false;
        }

        @Override
        public void authenticate(ConnectRequest request, ConnectionInfo connection, Consumer<AuthResult> answer) {
            asked.complete(answer);
        }
    }
}
