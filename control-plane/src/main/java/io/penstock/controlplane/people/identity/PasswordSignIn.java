package io.penstock.controlplane.people.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import jakarta.ws.rs.core.NewCookie;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/** Opens a session with the password that a person has just chosen, so that the sign-in page need not ask for it again. */
@Singleton
public class PasswordSignIn {
    private static final Logger LOG = Logger.getLogger(PasswordSignIn.class);
    /** Checking a password is slow on purpose. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final ProviderClient provider;
    private final Sessions sessions;
    private final ObjectMapper json;
    private final boolean secure;

    PasswordSignIn(
            ProviderClient provider,
            Sessions sessions,
            ObjectMapper json,
            @ConfigProperty(name = "penstock.public-url") URI publicUrl) {
        this.provider = provider;
        this.sessions = sessions;
        this.json = json;
        this.secure = "https".equals(publicUrl.getScheme());
    }

    /** The session's cookie. Empty if no session could be opened; the sign-in page then asks as usual. */
    public Optional<NewCookie> open(String email, String password) {
        try {
            HttpResponse<String> answer = provider.post(
                    "token",
                    Map.of("grant_type", "password", "scope", "openid", "username", email, "password", password),
                    TIMEOUT);
            if (answer.statusCode() != 200) {
                LOG.warnf(
                        "the identity provider refused a sign-in after sign-up with status %d;"
                                + " the console's client needs direct access grants",
                        answer.statusCode());
                return Optional.empty();
            }
            return Optional.of(cookie(json.readTree(answer.body())));
        } catch (IOException | ProblemException away) {
            LOG.warnf("no session was opened after sign-up: %s", away.toString());
            return Optional.empty();
        }
    }

    private NewCookie cookie(JsonNode tokens) {
        String id = sessions.open(new Sessions.Tokens(
                tokens.path("id_token").asText(),
                tokens.path("access_token").asText(),
                tokens.path("refresh_token").asText(),
                tokens.path("expires_in").asLong(),
                tokens.path("scope").asText(),
                true));
        return new NewCookie.Builder(AuthResource.COOKIE)
                .value(id)
                .path("/")
                .maxAge(tokens.path("refresh_expires_in").asInt(NewCookie.DEFAULT_MAX_AGE))
                .httpOnly(true)
                .secure(secure)
                .sameSite(NewCookie.SameSite.LAX)
                .build();
    }
}
