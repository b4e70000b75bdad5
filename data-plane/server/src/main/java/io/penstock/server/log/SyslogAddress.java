package io.penstock.server.log;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Locale;

/** Where a syslog daemon listens. */
public sealed interface SyslogAddress {
    /** The daemon of this machine. */
    SyslogAddress LOCAL = new Local(List.of("/dev/log", "/var/run/syslog", "/var/run/log"));

    int DEFAULT_PORT = 514;

    /** The first of these sockets that takes datagrams or a stream. */
    record Local(List<String> paths) implements SyslogAddress {
        @Override
        public String toString() {
            return paths.getFirst();
        }
    }

    record Udp(String host, int port) implements SyslogAddress {
        @Override
        public String toString() {
            return "udp://" + host + ":" + port;
        }
    }

    record Tcp(String host, int port) implements SyslogAddress {
        @Override
        public String toString() {
            return "tcp://" + host + ":" + port;
        }
    }

    record Unix(String path) implements SyslogAddress {
        @Override
        public String toString() {
            return "unix://" + path;
        }
    }

    /** @throws IllegalArgumentException with the forms that are understood */
    static SyslogAddress parse(String url) {
        String expected = "\"" + url + "\" is none of udp://HOST:PORT, tcp://HOST:PORT and unix:///PATH";
        URI uri;
        try {
            uri = new URI(url);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(expected, e);
        }
        String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
        if (scheme.equals("unix") && uri.getAuthority() == null && uri.getPath() != null) {
            return new Unix(uri.getPath());
        }
        // URI gives no host for a name with an underscore, which containers often have.
        String authority = uri.getAuthority() == null ? "" : uri.getAuthority();
        int colon = authority.endsWith("]") ? -1 : authority.lastIndexOf(':');
        String host = colon < 0 ? authority : authority.substring(0, colon);
        String digits = colon < 0 ? Integer.toString(DEFAULT_PORT) : authority.substring(colon + 1);
        int port = digits.matches("\\d{1,5}") ? Integer.parseInt(digits) : 0;
        if (host.isEmpty() || port < 1 || port > 65_535) {
            throw new IllegalArgumentException(expected);
        }
        return switch (scheme) {
            case "udp" -> new Udp(host, port);
            case "tcp" -> new Tcp(host, port);
            default -> throw new IllegalArgumentException(expected);
        };
    }
}
