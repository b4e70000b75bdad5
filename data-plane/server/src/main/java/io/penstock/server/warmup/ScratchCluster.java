package io.penstock.server.warmup;

import io.penstock.broker.Broker;
import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.server.config.Configuration;
import io.penstock.server.config.Flags;
import io.penstock.server.config.JetStreamSettings;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.log.ScratchLines;
import io.penstock.storage.disk.StoreCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Two nodes in this process that form a cluster on loopback, with random names, ports and secrets. Owned by one thread. */
public final class ScratchCluster implements AutoCloseable {
    public static final int SIZE = 2;

    /** One scratch node. It must be closed even if its start failed. */
    public interface Member {
        Broker start() throws IOException;

        boolean joined();

        void close();
    }

    /** Creates scratch nodes. */
    public interface Members {
        /** @param tls of the client listener, or null */
        Member create(ServerOptions options, TlsOptions tls);
    }

    private final String name = "warm-up-" + UUID.randomUUID();
    private final String secret = UUID.randomUUID().toString();
    private final ScratchTrust trust = new ScratchTrust(new SecureRandom());
    private final List<Member> members = new ArrayList<>();
    private final ServerOptions real;
    private final Path folder;
    private final Members factory;
    private String route = "";

    /** @param real decides whether the scratch nodes use TLS, encrypt their stores and sync each write */
    ScratchCluster(ServerOptions real, Path folder, Members factory) {
        this.real = real;
        this.folder = folder;
        this.factory = factory;
        ScratchLines.begin(name);
    }

    /** Starts one more node. Its clients run {@code beforeRead} before they wait for a message. */
    TrainingEndpoint add(Runnable beforeRead) throws IOException {
        TlsOptions tls = tls();
        Member member = factory.create(options(name + "-" + members.size()), tls);
        members.add(member);
        Broker broker = member.start();
        route = "\"nats-route://scratch:" + secret + "@127.0.0.1:"
                + broker.clusterAddress().getPort() + '"';
        return new TrainingEndpoint(
                broker.clientAddress().getPort(), tls == null ? null : trusting(tls), trust::login, beforeRead);
    }

    boolean formed() {
        return members.stream().allMatch(Member::joined);
    }

    private ServerOptions options(String node) throws IOException {
        JetStreamSettings.Encryption encryption = real.jetStream().encryption();
        String cipher = encryption.cipher() == StoreCipher.AES ? "aes" : "chacha";
        Path file = Files.writeString(folder.resolve(node + ".conf"), """
                server_name: %s
                listen: "127.0.0.1:-1"
                authorization { timeout: 10 }
                jetstream { loops: 1, max_mem: 1GB, max_file: 1GB, sync_interval: "%s"%s }
                cluster {
                  name: %s
                  listen: "127.0.0.1:-1"
                  authorization { user: scratch, password: "%s", timeout: 10 }
                  routes: [%s]
                }
                %s""".formatted(
                        node,
                        real.jetStream().syncAlways() ? "always" : "2m",
                        encryption.key().isEmpty() ? "" : ", cipher: " + cipher + ", key: \"" + secret + '"',
                        name,
                        secret,
                        route,
                        trust.configuration()));
        try {
            Flags flags = Flags.parse(
                    List.of("-c", file.toString(), "-sd", folder.resolve(node).toString()));
            return Configuration.load(flags, _ -> null).options();
        } catch (ConfigException | Flags.UsageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The real node's certificate and algorithms, without its checks of clients; null if it has no TLS. */
    private TlsOptions tls() {
        TlsOptions own = real.broker().tls() != null
                ? real.broker().tls()
                : real.broker().cluster().tls();
        if (own == null) {
            return null;
        }
        return new TlsOptions(
                own.certificates().subList(0, 1),
                null,
                false,
                false,
                own.protocols(),
                own.cipherSuites(),
                Duration.ofSeconds(10),
                Set.of(),
                false,
                Duration.ZERO,
                0,
                own.curves());
    }

    private static SSLSocketFactory trusting(TlsOptions tls) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    null,
                    new TrustManager[] {
                        Authorities.of(tls.certificates().getFirst().certFile())
                    },
                    null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        try {
            members.forEach(Member::close);
        } finally {
            ScratchLines.end();
        }
    }
}
