package io.penstock.admin.realm;

import jakarta.ws.rs.ProcessingException;
import jakarta.ws.rs.client.ClientRequestContext;
import jakarta.ws.rs.client.ClientResponseContext;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/** An error answer of Keycloak. The client's own exceptions do not name the call, and its create methods throw none. */
final class Refusal extends IOException {
    private static final long serialVersionUID = 1L;
    private static final int SHOWN_BYTES = 300;

    private final String path;
    private final int status;
    private final String body;

    private Refusal(String method, String path, int status, String body) {
        super("Keycloak answered " + method + " " + path + " with " + status + ": " + body);
        this.path = path;
        this.status = status;
        this.body = body;
    }

    /** A filter for every answer. The client wraps what it throws in a {@link ProcessingException}. */
    static void check(ClientRequestContext request, ClientResponseContext answer) throws IOException {
        if (answer.getStatus() >= 300) {
            byte[] start = answer.hasEntity() ? answer.getEntityStream().readNBytes(SHOWN_BYTES) : new byte[0];
            String body = new String(start, StandardCharsets.UTF_8).strip().replaceAll("\\s+", " ");
            throw new Refusal(request.getMethod(), request.getUri().getPath(), answer.getStatus(), body);
        }
    }

    /** Empty for 404. */
    static <T> Optional<T> ifFound(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (ProcessingException e) {
            if (e.getCause() instanceof Refusal refusal && refusal.status == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    boolean ofSignIn() {
        return path.endsWith("/openid-connect/token");
    }

    int status() {
        return status;
    }

    String body() {
        return body;
    }
}
