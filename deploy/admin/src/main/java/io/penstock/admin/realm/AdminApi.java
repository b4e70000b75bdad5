package io.penstock.admin.realm;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.support.AdminException;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.client.ClientBuilder;
import jakarta.ws.rs.client.ClientResponseFilter;
import jakarta.ws.rs.core.MediaType;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.keycloak.OAuth2Constants;
import org.keycloak.admin.client.JacksonProvider;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.KeycloakBuilder;

/** Sets up Keycloak's admin client, and words its failures for the operator. For one thread. */
final class AdminApi implements AutoCloseable {
    /** The client with which the control plane calls the admin API. */
    static final String CONTROL_PLANE = "penstock-control-plane";

    /** Keycloak 26.8.2 and later refuse a token without this client scope. Earlier versions do not have the scope. */
    static final String SCOPE = "kc-admin-api";

    private static final int CONNECT_SECONDS = 5;
    private static final int READ_SECONDS = 120;
    private static final Duration RETRY_GAP = Duration.ofSeconds(1);

    /** Who signs in. If {@code user} is null, the secret is the client's. */
    record Login(String realm, String client, String user, String secret) {}

    /** A resource as plain JSON, for those where the client's classes would drop or refuse what a later Keycloak adds. */
    @Produces(MediaType.APPLICATION_JSON)
    @Consumes(MediaType.APPLICATION_JSON)
    public interface Document {
        @GET
        JsonNode read();

        @PUT
        void replace(JsonNode document);
    }

    private final String url;
    private final Login login;
    private final Keycloak keycloak;

    AdminApi(SSLContext tls, String url, Login login) {
        this.url = url;
        this.login = login;
        KeycloakBuilder builder = KeycloakBuilder.builder()
                .serverUrl(url)
                .realm(login.realm())
                .resteasyClient(ClientBuilder.newBuilder()
                        .sslContext(tls)
                        .connectTimeout(CONNECT_SECONDS, TimeUnit.SECONDS)
                        .readTimeout(READ_SECONDS, TimeUnit.SECONDS)
                        .register(JacksonProvider.class, 100)
                        .register((ClientResponseFilter) Refusal::check)
                        .build());
        if (login.user() == null) {
            // Keycloak URL-decodes both, but its client sends them as they are.
            builder.grantType(OAuth2Constants.CLIENT_CREDENTIALS)
                    .clientId(URLEncoder.encode(login.client(), StandardCharsets.UTF_8))
                    .clientSecret(URLEncoder.encode(login.secret(), StandardCharsets.UTF_8));
        } else {
            builder.clientId(login.client()).username(login.user()).password(login.secret());
        }
        this.keycloak = builder.build();
    }

    /** Signs in, and waits for a Keycloak that is still starting. */
    void await(Duration patience, Consumer<String> report) {
        long end = System.nanoTime() + patience.toNanos();
        for (boolean first = true; ; first = false) {
            try {
                keycloak.tokenManager().grantToken();
                return;
            } catch (ProcessingException e) {
                if (!isAway(e.getCause()) || System.nanoTime() - end >= 0) {
                    throw new AdminException(explained(e), e);
                }
                if (first) {
                    report.accept("Waiting for Keycloak at " + url + ": " + AdminException.reason(e.getCause()));
                }
                LockSupport.parkNanos(RETRY_GAP.toNanos());
            }
        }
    }

    /** @throws AdminException if one of the calls fails */
    void call(Consumer<Keycloak> calls) {
        try {
            calls.accept(keycloak);
        } catch (ProcessingException e) {
            throw new AdminException(explained(e), e);
        }
    }

    /** For use within {@link #call}. The path is below {@code /admin}. */
    Document document(String path) {
        return keycloak.proxy(Document.class, URI.create(url + "/admin" + path));
    }

    boolean hasLoginTheme(String name) {
        return document("/serverinfo")
                .read()
                .at("/themes/login")
                .findValuesAsText("name")
                .contains(name);
    }

    @Override
    public void close() {
        keycloak.close();
    }

    private static boolean isAway(Throwable cause) {
        return switch (cause) {
            case Refusal refusal -> refusal.ofSignIn() && refusal.status() >= 500;
            case SSLHandshakeException _, SSLPeerUnverifiedException _, JacksonException _ -> false;
            case null, default -> cause instanceof IOException;
        };
    }

    private String explained(ProcessingException failure) {
        Throwable cause = failure.getCause();
        if (isAway(cause)) {
            return "Keycloak does not answer at " + url + ": " + AdminException.reason(cause);
        }
        return switch (cause) {
            case SSLHandshakeException _, SSLPeerUnverifiedException _ ->
                "the TLS handshake with " + url + " failed; is --ca right? " + AdminException.reason(cause);
            case Refusal refusal
            when refusal.ofSignIn() && (refusal.status() == 400 || refusal.status() == 401) ->
                "Keycloak refuses the credentials of " + (login.user() == null ? login.client() : login.user()) + ": "
                        + refusal.body();
            case Refusal refusal when refusal.status() == 401 -> missingScope();
            case Refusal refusal -> refusal.getMessage();
            case null, default -> url + " does not answer with JSON; is --url Keycloak's address?";
        };
    }

    private String missingScope() {
        String remedy = CONTROL_PLANE.equals(login.client())
                ? "Run penstock-admin realm apply or helm upgrade, which adds it."
                : "Add it in the realm " + login.realm() + ", under Clients > " + login.client() + " > Client scopes.";
        return "Keycloak issues a token to the client " + login.client()
                + ", but its admin API refuses that token with 401. Since Keycloak 26.8.2, the client needs " + SCOPE
                + " as a default client scope. " + remedy;
    }
}
