package io.penstock.connectors.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectors.stream.TestingCertificate;
import java.nio.file.Path;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemTlsTest {
    @Test
    void trustsOnlyTheGivenAuthorityAndOffersTheClientsKey(@TempDir Path folder) throws Exception {
        TestingCertificate peer = TestingCertificate.create(folder);
        PemTls tls = PemTls.parse(peer.certificate(), peer.certificate(), peer.key());
        assertThat(((X509TrustManager) tls.trust().getTrustManagers()[0]).getAcceptedIssuers())
                .hasSize(1);
        assertThat(((X509KeyManager) tls.keys().getKeyManagers()[0]).getClientAliases("RSA", null))
                .hasSize(1);
    }

    @Test
    void namesTheFieldThatItCannotRead() {
        assertThatThrownBy(() -> PemTls.parse("text", null, null)).hasMessageContaining("tls.ca");
        assertThatThrownBy(() -> PemTls.parse(null, "text", null)).hasMessageContaining("secrets.tls_key");
    }
}
