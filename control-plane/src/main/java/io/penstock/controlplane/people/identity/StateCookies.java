package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.web.Secrets;
import io.quarkus.oidc.runtime.OidcUtils;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.quarkus.vertx.http.runtime.security.SecurityHandlerPriorities;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.impl.ServerCookie;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Optional;
import javax.crypto.SecretKey;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/**
 * Lets a sign-in end that began under the alternate session secret. Quarkus knows one key for its state cookie, {@code state|JWE}, so
 * the request's cookie is encrypted under that key before Quarkus reads it.
 */
@Singleton
class StateCookies {
    private static final Logger LOG = Logger.getLogger(StateCookies.class);

    private final String callback;
    private final SecretKey present;
    private final Optional<SecretKey> alternate;

    StateCookies(
            @ConfigProperty(name = "quarkus.oidc.authentication.redirect-path") String callback,
            @ConfigProperty(name = "quarkus.oidc.authentication.state-secret") String present,
            @ConfigProperty(name = Secrets.ALTERNATE) Optional<String> alternate) {
        this.callback = callback;
        this.present = OidcUtils.createSecretKeyFromDigest(present);
        this.alternate = alternate.filter(value -> !value.isBlank()).map(OidcUtils::createSecretKeyFromDigest);
    }

    void register(@Observes Filters filters) {
        alternate.ifPresent(key -> filters.register(
                routing -> {
                    if (callback.equals(routing.request().path())) {
                        convert(routing, key);
                    }
                    routing.next();
                },
                SecurityHandlerPriorities.AUTHENTICATION + 1));
    }

    private void convert(RoutingContext routing, SecretKey from) {
        for (Cookie cookie : routing.request().cookies()) {
            String[] parts = cookie.getValue().split("\\|", -1);
            if (cookie.getName().startsWith(OidcUtils.STATE_COOKIE_NAME) && parts.length == 2) {
                try {
                    String state = OidcUtils.decryptString(parts[1], from);
                    cookie.setValue(parts[0] + "|" + OidcUtils.encryptString(state, present));
                    // Vert.x would send a changed cookie to the browser.
                    ((ServerCookie) cookie).setChanged(false);
                } catch (Exception otherKey) {
                    LOG.debugf("a state cookie is not under the alternate secret: %s", otherKey.toString());
                }
            }
        }
    }
}
