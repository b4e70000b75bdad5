package io.penstock.movein.server;

import io.nats.client.AuthHandler;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Where a server is and how to log in. What was not given is null. */
public record Endpoint(List<URI> urls, Login login, Tls tls, String inboxPrefix) {
    private static final Set<String> SCHEMES = Set.of("nats", "tls", "ws", "wss", "nats-leaf");

    /** @param nkey a file with a user's seed */
    public record Login(Path creds, Path nkey, String user, String password, String token) {
        void apply(Options.Builder options) {
            if (creds != null) {
                options.authHandler(tried(Nats.credentials(readable(creds).toString()), creds));
            } else if (nkey != null) {
                options.authHandler(tried(Nats.credentials(null, readable(nkey).toString()), nkey));
            }
            if (user != null && password != null) {
                options.userInfo(user, password);
            } else if (user != null || token != null) {
                // As in the nats command, a user without a password is a token.
                options.token(Objects.requireNonNullElse(token, user).toCharArray());
            }
        }
    }

    /** Signs once. That finds a wrong file, and loads the signing code before the server's time-out for the login runs. */
    private static AuthHandler tried(AuthHandler handler, Path file) {
        try {
            var _ = handler.sign(new byte[] {0});
            return handler;
        } catch (IllegalStateException e) {
            throw new MoveException(file + " holds no user's seed", e);
        }
    }

    /** @param first whether the handshake comes before the server's INFO */
    public record Tls(Path ca, Path certificate, Path key, boolean first) {
        boolean isSet() {
            return ca != null || certificate != null || key != null || first;
        }
    }

    /** Reads URLs that are separated by commas. One without a scheme gets {@code nats://}. */
    public static List<URI> parseUrls(String text) {
        List<URI> urls = Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .filter(url -> !url.isEmpty())
                .map(Endpoint::parseUrl)
                .toList();
        if (urls.isEmpty()) {
            throw new MoveException("a URL is empty");
        }
        return urls;
    }

    private static URI parseUrl(String text) {
        int end = text.indexOf("://");
        String scheme = end < 0 ? "nats" : text.substring(0, end).toLowerCase(Locale.ROOT);
        try {
            URI url = new URI(scheme + "://" + text.substring(end < 0 ? 0 : end + 3));
            if (url.getHost() != null && SCHEMES.contains(scheme)) {
                return url;
            }
        } catch (URISyntaxException _) {
            // Its message would show a password.
        }
        throw new MoveException(withoutSecrets(text) + " is not a URL such as nats://host:4222 or tls://host:4222");
    }

    /** A text in which the users and passwords of URLs are hidden. */
    public static String withoutSecrets(String text) {
        return text.replaceAll("(://|^)[^\\s\"/]*@", "$1***@");
    }

    /** The same login at another server of the cluster. */
    public Endpoint at(String hostAndPort) {
        URI first = urls.getFirst();
        String user = first.getRawUserInfo() == null ? "" : first.getRawUserInfo() + "@";
        return new Endpoint(parseUrls(first.getScheme() + "://" + user + hostAndPort), login, tls, inboxPrefix);
    }

    boolean wantsTls() {
        return tls.isSet() || Stream.of("tls", "wss").anyMatch(urls.getFirst().getScheme()::equals);
    }

    String shown() {
        return withoutSecrets(urls.getFirst().toString());
    }

    static Path readable(Path file) {
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new MoveException("cannot read " + file);
        }
        return file;
    }
}
