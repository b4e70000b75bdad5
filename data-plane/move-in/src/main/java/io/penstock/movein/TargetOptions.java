package io.penstock.movein;

import io.penstock.movein.link.LeafConfig;
import io.penstock.movein.server.Endpoint;
import io.penstock.movein.server.Server;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** How the command and the origin connect to the target. */
final class TargetOptions {
    @Option(names = "--to", required = true, paramLabel = "URL", description = "The target: Penstock's client URL.")
    private String url;

    @Option(
            names = "--to-creds",
            paramLabel = "FILE",
            description = "A credential that may do everything in the target's account.")
    private Path creds;

    @Option(names = "--to-ca", paramLabel = "FILE", description = "The CA file that verifies the target's certificate.")
    private Path ca;

    @Option(names = "--to-tls-first", description = "The target's client port has handshake_first.")
    private boolean tlsFirst;

    @Option(
            names = "--leaf-url",
            paramLabel = "URL",
            description = "Where the origin dials the target. Default: the host of --to, port 7422.")
    private String leafUrl;

    @Option(
            names = "--leaf-creds",
            paramLabel = "FILE",
            description = "The credential of the link, as a path on the origin's machine. Default: --to-creds.")
    private Path leafCreds;

    Endpoint endpoint() {
        return new Endpoint(
                Endpoint.parseUrls(url),
                new Endpoint.Login(creds, null, null, null, null),
                new Endpoint.Tls(ca, null, null, tlsFirst),
                null);
    }

    LeafConfig leaf(Server target, String account) {
        boolean tls = target.nats().getOptions().isTLSRequired();
        List<URI> urls = leafUrl != null
                ? Endpoint.parseUrls(leafUrl)
                : Endpoint.parseUrls(url).stream()
                        .map(client -> LeafConfig.usualUrl(client, tls))
                        .distinct()
                        .toList();
        boolean secure = List.of("tls", "wss").contains(urls.getFirst().getScheme());
        return new LeafConfig(urls, leafCreds != null ? leafCreds : creds, secure ? ca : null, account);
    }
}
