package io.penstock.controlplane.people.identity;

import jakarta.inject.Singleton;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jboss.logging.Logger;

/** Ends the session at the identity provider as well, from server to server, so that no token passes the browser. */
@Singleton
public class ProviderLogout {
    private static final Logger LOG = Logger.getLogger(ProviderLogout.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ProviderClient provider;

    ProviderLogout(ProviderClient provider) {
        this.provider = provider;
    }

    /** Best effort: the own session ends whatever the provider says. */
    void end(String refreshToken) {
        try {
            int status = provider.post("logout", Map.of("refresh_token", refreshToken), TIMEOUT)
                    .statusCode();
            if (status >= 300) {
                LOG.warnf("the identity provider refused to end a session: status %d", status);
            }
        } catch (IOException unreachable) {
            LOG.warnf("the identity provider was not told of a sign-out: %s", unreachable.toString());
        }
    }
}
