package io.penstock.egress;

import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A webhook's address, taken apart once so that the check and the request agree on it. Pure.
 *
 * @param host in lower case; an IPv6 literal keeps its brackets
 * @param literal the address, when the host is one
 */
public record WebhookUrl(boolean tls, String host, int port, String pathAndQuery, Optional<InetAddress> literal) {
    static final int MAX_CHARACTERS = 2_000;

    /** Some resolvers read a name that ends in a decimal, octal or hexadecimal number as an address. */
    private static final Pattern ENDS_IN_NUMBER = Pattern.compile("(.*\\.)?(\\d+|0x[0-9a-f]*)\\.?");

    private static final Pattern DOTTED_QUAD = Pattern.compile("(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}");
    private static final int MAX_PORT = 65_535;

    /** @throws IllegalArgumentException with the reason, for the tenant */
    public static WebhookUrl parse(String text) {
        URI uri = uri(text);
        String scheme = Objects.toString(uri.getScheme(), "").toLowerCase(Locale.ROOT);
        if (!"https".equals(scheme) && !"http".equals(scheme)) {
            throw new IllegalArgumentException("the address must start with https://");
        }
        if (uri.getHost() == null) {
            throw new IllegalArgumentException(
                    "the host must be an IP address, or a name of letters, digits, hyphens and dots");
        }
        if (uri.getRawUserInfo() != null || uri.getRawFragment() != null) {
            throw new IllegalArgumentException("the address cannot have a user name, a password or a #fragment");
        }
        if (uri.getPort() == 0 || uri.getPort() > MAX_PORT) {
            throw new IllegalArgumentException("the port must be from 1 to " + MAX_PORT);
        }
        boolean tls = "https".equals(scheme);
        String host = uri.getHost().toLowerCase(Locale.ROOT);
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return new WebhookUrl(
                tls,
                host,
                uri.getPort() > 0 ? uri.getPort() : usualPort(tls),
                uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery(),
                literal(host));
    }

    /** The address without path and query, which may hold a receiver's secret. */
    public String origin() {
        return (tls ? "https://" : "http://") + authority();
    }

    public String authority() {
        return port == usualPort(tls) ? host : host + ":" + port;
    }

    private static int usualPort(boolean tls) {
        return tls ? 443 : 80;
    }

    private static URI uri(String text) {
        if (text.length() > MAX_CHARACTERS || !text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    "at most " + MAX_CHARACTERS
                            + " ASCII characters without spaces; percent-encode others, and write an international host as xn--…");
        }
        try {
            return new URI(text);
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException("not an address such as https://example.com/alerts", malformed);
        }
    }

    private static Optional<InetAddress> literal(String host) {
        boolean bracketed = host.startsWith("[");
        if (!bracketed && !ENDS_IN_NUMBER.matcher(host).matches()) {
            return Optional.empty();
        }
        if (bracketed ? host.contains("%") : !DOTTED_QUAD.matcher(host).matches()) {
            throw new IllegalArgumentException(
                    "write an IPv4 address as four decimal numbers without leading zeros, and an IPv6 address without a zone");
        }
        return Optional.of(InetAddress.ofLiteral(host));
    }
}
