package io.penstock.controlplane.people.identity;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/** The secret of one Keycloak client. While an alternate is set, each use first asks Keycloak which one it accepts. Thread-safe. */
final class ClientSecret {
    private static final Logger LOG = Logger.getLogger(ClientSecret.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final ClientForms forms;
    private final String secret;
    private final Optional<String> alternate;
    private volatile boolean alternateInUse;

    ClientSecret(ClientForms forms, String secret, Optional<String> alternate) {
        this.forms = forms;
        this.secret = secret;
        this.alternate = alternate.filter(value -> !value.isBlank());
    }

    String clientId() {
        return forms.clientId();
    }

    boolean hasAlternate() {
        return alternate.isPresent();
    }

    /** May block. If Keycloak is away or refuses both secrets, the last choice stays, and the caller's own request fails. */
    String accepted() {
        boolean last = alternateInUse;
        try {
            if (hasAlternate() && status(value(last)) == 401 && status(value(!last)) == 200) {
                alternateInUse = !last;
                LOG.infof("Keycloak now accepts the %s secret of %s", last ? "main" : "alternate", clientId());
                return value(!last);
            }
        } catch (IOException away) {
            LOG.debugf("Keycloak did not say which secret of %s it accepts: %s", clientId(), away.toString());
        }
        return value(last);
    }

    private String value(boolean ofAlternate) {
        return ofAlternate ? alternate.orElseThrow() : secret;
    }

    /** Revoking a token that does not exist changes nothing. It answers 200, or 401 for a wrong secret (RFC 7009). */
    private int status(String candidate) throws IOException {
        return forms.post("revoke", candidate, Map.of("token", "none"), TIMEOUT).statusCode();
    }
}
