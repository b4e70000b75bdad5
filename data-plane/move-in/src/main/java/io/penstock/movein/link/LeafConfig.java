package io.penstock.movein.link;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The configuration by which the origin dials the target. It uses only keys that nats-server 2.10 knows.
 *
 * @param creds null if the URLs hold the login
 * @param ca null for the system's authorities
 * @param account the origin's account
 */
public record LeafConfig(List<URI> urls, Path creds, Path ca, String account) {
    private static final int PORT = 7422;

    /** The target's leaf address, if it is on the usual port of the host that clients use. */
    public static URI usualUrl(URI client, boolean tls) {
        if (client.getScheme().startsWith("ws")) {
            return client;
        }
        String login = client.getRawUserInfo() == null ? "" : client.getRawUserInfo() + "@";
        return URI.create((tls ? "tls://" : "nats-leaf://") + login + client.getHost() + ":" + PORT);
    }

    /** The whole block, for a configuration that has no {@code leafnodes} yet. */
    public String block() {
        return "leafnodes {\n  remotes: [\n" + remote().indent(4) + "  ]\n}\n";
    }

    /** One entry of {@code remotes}. */
    public String remote() {
        List<String> lines = new ArrayList<>();
        lines.add(urls.stream().map(url -> quoted(url.toString())).collect(Collectors.joining(", ", "urls: [", "]")));
        if (creds != null) {
            lines.add(
                    "credentials: " + quoted(creds.toAbsolutePath().normalize().toString()));
        }
        if (ca != null) {
            lines.add("tls { ca_file: " + quoted(ca.toAbsolutePath().normalize().toString()) + " }");
        } else if (urls.getFirst().getScheme().equals("tls")) {
            lines.add("tls { timeout: 5 }");
        }
        if (!account.equals("$G")) {
            lines.add("account: " + quoted(account));
        }
        lines.add("# Acknowledgements at the target must not remove messages here.");
        lines.add("deny_imports: [\"$JS.ACK.>\"]");
        return "{\n" + String.join("\n", lines).indent(2) + "}";
    }

    /** Whether the text holds a password or token. */
    boolean hasSecret() {
        return urls.stream().anyMatch(url -> url.getRawUserInfo() != null);
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
