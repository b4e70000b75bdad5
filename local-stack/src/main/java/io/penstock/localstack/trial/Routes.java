package io.penstock.localstack.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Published;
import java.security.MessageDigest;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decides which service gets a request to the trial's web port. Pure. */
record Routes(Published published, Ports ports, String mailSecret) {
    /** Paths that a service might resolve to another first segment: with dot segments, an empty first one or an escape in it. */
    private static final Pattern AMBIGUOUS = Pattern.compile("(?i)^//|^/[^/]*%|/(\\.|%2e){1,2}(/|;|$)");

    /**
     * Keycloak gets only the paths that a sign-in with OpenID Connect needs, with plain segments. In the shipped version, a
     * SAML request can end the process, and each invented theme name takes disk space.
     */
    private static final Pattern SIGN_IN =
            Pattern.compile("/(realms/penstock/(protocol/openid-connect|login-actions|broker|\\.well-known)"
                    + "|resources/[\\w.-]+/(login/penstock|common/keycloak))(/[\\w.~@-]+)+");

    private static final Pattern INTERNAL = Pattern.compile("/(q|internal|admin|realms|resources)([/;].*)?");
    private static final Pattern MAIL = Pattern.compile("/mail(?:/([^/]*)(/.*)?)?");
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.0\\.0\\.1|0\\.0\\.0\\.0|\\[::1]");

    /** What happens to a request. */
    sealed interface Route {}

    /** The request goes to a loopback port, with this path and query. */
    record Forward(int port, String target) implements Route {}

    record Redirect(String location) implements Route {}

    /** The trial answers with this text itself. */
    record Answer(int status, String text) implements Route {}

    /**
     * A request's parts, as they were sent.
     *
     * @param query with its question mark, or empty
     * @param page whether a browser asks for a page
     */
    record Request(String host, int port, String path, String query, boolean page) {}

    Route of(Request request, boolean ready) {
        String path = request.path();
        if (!ready && (request.page() || path.equals("/healthz"))) {
            return new Answer(503, "The Penstock trial is starting. It is not for production.");
        }
        if (path.equals("/healthz")) {
            return new Answer(200, "ok");
        }
        if (!path.startsWith("/") || AMBIGUOUS.matcher(path).find()) {
            return new Answer(400, "The path must begin with a plain name, and have no segment . or ..");
        }
        Matcher mail = MAIL.matcher(path);
        if (mail.matches()) {
            return mail(mail.group(1), mail.group(2));
        }
        if (request.page() && !(request.host().equalsIgnoreCase(published.host()) && onPublishedPort(request))) {
            return otherAddress(request);
        }
        if (SIGN_IN.matcher(path).matches()) {
            return new Forward(ports.keycloak(), path + request.query());
        }
        return INTERNAL.matcher(path).matches()
                ? new Answer(404, "There is no such page.")
                : new Forward(ports.console(), path + request.query());
    }

    private Route mail(String secret, String rest) {
        if (secret == null || !MessageDigest.isEqual(secret.getBytes(UTF_8), mailSecret.getBytes(UTF_8))) {
            return new Answer(403, "The mail page's address contains a secret. The container's log has it.");
        }
        return rest == null ? new Redirect("/mail/" + mailSecret + "/") : new Forward(ports.mail(), rest);
    }

    /** Sign-in works at one address only. Another name for this machine leads there; anything else needs the setting. */
    private Route otherAddress(Request request) {
        String host = request.host().toLowerCase(Locale.ROOT);
        if (onPublishedPort(request)
                && LOOPBACK.matcher(host).matches()
                && LOOPBACK.matcher(published.host()).matches()) {
            return new Redirect(published.consoleUrl() + request.path() + request.query());
        }
        return new Answer(
                421,
                "This trial is set up for %s. To use it at this address, run its container with%n%n  -e %s=http://%s:%d"
                        .formatted(published.consoleUrl(), Published.URL_VARIABLE, host, request.port()));
    }

    private boolean onPublishedPort(Request request) {
        return request.port() == published.web();
    }
}
