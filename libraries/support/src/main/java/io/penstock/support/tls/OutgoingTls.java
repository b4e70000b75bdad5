package io.penstock.support.tls;

import io.nats.client.Options;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * TLS for connections to nodes, other services and the identity provider. Host names are always checked, and a changed
 * authority file applies to the next handshake. Thread-safe.
 */
public final class OutgoingTls {
    private final Authorities authorities;
    private SSLContext context;

    private OutgoingTls(Authorities authorities) {
        this.authorities = authorities;
    }

    /**
     * Trusts the authorities of the file, or without one those of the JVM.
     *
     * @throws IllegalArgumentException when the file holds no certificates
     */
    public static OutgoingTls of(Optional<Path> caFile) {
        return of(caFile, false);
    }

    /** @param withSystem whether the JVM's authorities are trusted beside those of the file */
    public static OutgoingTls of(Optional<Path> caFile, boolean withSystem) {
        return new OutgoingTls(new Authorities(caFile, withSystem));
    }

    /** For a short-lived client that makes its own context. Vert.x's clients take a {@link NettyServerCheck}. */
    public TrustManager trustManager() {
        return new ServerCheck(this::authorities);
    }

    X509ExtendedTrustManager authorities() {
        return authorities.current();
    }

    public synchronized SSLContext sslContext() {
        if (context == null) {
            try {
                context = ServerCheck.context(this::authorities, clientKeys());
            } catch (GeneralSecurityException | IOException e) {
                throw new IllegalStateException("TLS cannot be set up: " + e.getMessage(), e);
            }
        }
        return context;
    }

    /** Sets the servers. If one of the URLs asks for TLS, all connections require it. */
    public Options.Builder nats(Options.Builder builder, List<String> urls) {
        return secure(builder.servers(urls.toArray(String[]::new)), urls);
    }

    /** Sets one of the servers. It requires TLS if any of them asks for it. */
    public Options.Builder nats(Options.Builder builder, String url, List<String> among) {
        return secure(builder.server(url), among);
    }

    private Options.Builder secure(Options.Builder builder, List<String> urls) {
        if (urls.stream().anyMatch(OutgoingTls::asksForTls)) {
            // The default mode replaces a name with its addresses, which leaves no name to send or to check.
            builder.sslContext(sslContext()).hostnameResolveMode(Options.HostnameResolveMode.HappyEyeballs);
        }
        return builder;
    }

    /** When the first authority of the file ends. Empty without a file. */
    public Optional<Instant> authorityExpiry() {
        return authorities.firstEnd();
    }

    /** Whether these authorities accept a server's chain, whatever host it names. For reports only. */
    public boolean trustsIssuerOf(X509Certificate[] chain) {
        try {
            authorities().checkServerTrusted(chain, "UNKNOWN");
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    boolean isFailing() {
        return authorities.isFailing();
    }

    private static boolean asksForTls(String url) {
        String lower = url.strip().toLowerCase(Locale.ROOT);
        return lower.startsWith("tls://") || lower.startsWith("wss://");
    }

    /** The client certificate of {@code javax.net.ssl.keyStore}, as the JVM's default context has it; else null. */
    private static KeyManager[] clientKeys() throws GeneralSecurityException, IOException {
        String store = System.getProperty("javax.net.ssl.keyStore", "");
        if (store.isEmpty()) {
            return null;
        }
        char[] password =
                System.getProperty("javax.net.ssl.keyStorePassword", "").toCharArray();
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(KeyStore.getInstance(new File(store), password), password);
        return factory.getKeyManagers();
    }
}
