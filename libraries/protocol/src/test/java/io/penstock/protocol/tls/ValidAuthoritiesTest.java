package io.penstock.protocol.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ValidAuthoritiesTest {
    @TempDir
    Path directory;

    private X509Certificate issue(String name, String more) throws Exception {
        String command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=NAME"
                + " -keyout NAME.key -out NAME.pem " + more;
        assertThat(new ProcessBuilder(command.replace("NAME", name).split(" ", -1))
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        try (InputStream in = Files.newInputStream(directory.resolve(name + ".pem"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    @Test
    void anAuthorityVouchesOnlyUntilItsEnd() throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("old", issue("old", "-days 1"));
        store.setCertificateEntry("new", issue("new", "-days 10"));
        X509Certificate[] byOld = {issue("a", "-days 30 -CA old.pem -CAkey old.key")};
        X509Certificate[] byNew = {issue("b", "-days 30 -CA new.pem -CAkey new.key")};
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        ExpiringTrust trust = new ExpiringTrust(store, now::get);
        trust.checkServerTrusted(byOld, "UNKNOWN");

        now.set(now.get().plus(Duration.ofDays(2)));
        trust.checkServerTrusted(byNew, "UNKNOWN");
        assertThatThrownBy(() -> trust.checkServerTrusted(byOld, "UNKNOWN")).isInstanceOf(CertificateException.class);

        now.set(now.get().plus(Duration.ofDays(10)));
        assertThatThrownBy(() -> trust.checkServerTrusted(byNew, "UNKNOWN")).hasMessageContaining("has expired");
    }

    @Test
    void librariesGetItOnceItIsInstalled() throws Exception {
        ValidAuthorities.install();
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            assertThat(factory.getTrustManagers()).singleElement().isInstanceOf(ExpiringTrust.class);
        } finally {
            Security.removeProvider(ValidAuthorities.factory().getProvider().getName());
        }
    }
}
