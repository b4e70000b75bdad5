package io.penstock.movein;

import io.penstock.movein.server.Endpoint;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.NatsContext;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** How the command connects to the origin. */
final class OriginOptions {
    @Option(names = "--from", paramLabel = "URL", description = "The origin: a running nats-server, 2.10 or later.")
    private String url;

    @Option(
            names = "--from-context",
            paramLabel = "NAME",
            description = "A context of the nats command. The other --from options override it.")
    private String context;

    @Option(names = "--from-creds", paramLabel = "FILE", description = "The credentials file for the origin.")
    private Path creds;

    @Option(names = "--from-nkey", paramLabel = "FILE", description = "A file with a user's seed.")
    private Path nkey;

    @Option(names = "--from-user", paramLabel = "NAME", description = "The user name at the origin.")
    private String user;

    @Option(
            names = "--from-password",
            paramLabel = "TEXT",
            description = "The password of --from-user, or set MOVE_IN_PASSWORD.")
    private String password = System.getenv("MOVE_IN_PASSWORD");

    @Option(names = "--from-token", paramLabel = "TEXT", description = "A token, or set MOVE_IN_TOKEN.")
    private String token = System.getenv("MOVE_IN_TOKEN");

    @Option(
            names = "--from-ca",
            paramLabel = "FILE",
            description = "The CA file that verifies the origin's certificate.")
    private Path ca;

    @Option(names = "--from-cert", paramLabel = "FILE", description = "A client certificate.")
    private Path certificate;

    @Option(names = "--from-key", paramLabel = "FILE", description = "The private key of --from-cert.")
    private Path key;

    @Option(names = "--from-tls-first", description = "The origin has handshake_first.")
    private boolean tlsFirst;

    Endpoint endpoint() {
        if (url == null && context == null) {
            throw new MoveException("name the origin with --from or --from-context");
        }
        Endpoint base = context != null
                ? NatsContext.read(context.strip())
                : new Endpoint(
                        List.of(),
                        new Endpoint.Login(null, null, null, null, null),
                        new Endpoint.Tls(null, null, null, false),
                        null);
        Endpoint.Login login = base.login();
        Endpoint.Tls tls = base.tls();
        return new Endpoint(
                url == null ? base.urls() : Endpoint.parseUrls(url),
                new Endpoint.Login(
                        or(creds, login.creds()),
                        or(nkey, login.nkey()),
                        or(user, login.user()),
                        or(password, login.password()),
                        or(token, login.token())),
                new Endpoint.Tls(
                        or(ca, tls.ca()),
                        or(certificate, tls.certificate()),
                        or(key, tls.key()),
                        tlsFirst || tls.first()),
                base.inboxPrefix());
    }

    private static <T> T or(T given, T ofContext) {
        return given != null ? given : ofContext;
    }
}
