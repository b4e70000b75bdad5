package io.penstock.broker.callout;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.tls.TestingAuthority;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestClaimsTest {
    @Test
    void describesAnMqttClientAndItsCertificate() throws Exception {
        X509Certificate certificate = TestingAuthority.root("device").certificate();
        ConnectionInfo connection = new ConnectionInfo(
                7,
                ConnectionKind.CLIENT,
                ConnectionType.MQTT,
                "192.0.2.1",
                1,
                "nonce",
                true,
                "1.3",
                "TLS_AES_128_GCM_SHA256",
                List.of(certificate),
                null);
        Login login = new Login(ConnectRequest.mqtt("press", "5", "u", "p"), connection, Identity.ANONYMOUS);

        JsonNode body = TestingService.JSON.valueToTree(
                RequestClaims.of(Map.of(), "issuer", "key", login, 9).data());

        assertThat(body.path("client_info").toString()).isEqualTo("""
                {"host":"192.0.2.1","id":7,"user":"u","name":"press","kind":"Client","type":"mqtt","mqtt_id":"press"}""");
        assertThat(body.at("/client_tls/version").asText()).isEqualTo("1.3");
        assertThat(body.at("/client_tls/cipher").asText()).isEqualTo("TLS_AES_128_GCM_SHA256");
        byte[] pem = body.at("/client_tls/verified_chains/0/0").asText().getBytes(StandardCharsets.US_ASCII);
        assertThat(CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem)))
                .isEqualTo(certificate);
    }
}
