package io.penstock.connectors.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectors.stream.TestingCertificate;
import io.penstock.support.tls.NettyServerCheck;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemTlsTest {
    private static TestingCertificate peer;

    @BeforeAll
    static void issue(@TempDir Path folder) throws Exception {
        peer = TestingCertificate.create(folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\n    ", "\n\t", " ", ""})
    void trustsOnlyTheGivenAuthorityAndOffersTheClientsKey(String lineBreak) {
        String certificate = lineBreak + peer.certificate().replaceAll("\\R", lineBreak);
        PemTls tls =
                PemTls.parse(certificate, certificate, lineBreak + peer.key().replaceAll("\\R", lineBreak));
        assertThat(((X509TrustManager) tls.trust().getTrustManagers()[0]).getAcceptedIssuers())
                .hasSize(1);
        assertThat(((X509KeyManager) tls.keys().getKeyManagers()[0]).getClientAliases("RSA", null))
                .hasSize(1);
    }

    @Test
    void everyConnectionChecksTheServersCertificate() throws Exception {
        InetAddress local = InetAddress.getLoopbackAddress();
        for (String version : List.of("TLSv1.2", "TLSv1.3")) {
            SSLContext client = PemTls.parse(peer.certificate(), null, null).sslContext();
            try (ServerSocket server =
                    peer.serverContext().getServerSocketFactory().createServerSocket(0, 2, local)) {
                for (int i = 0; i < 2; i++) {
                    Thread.startVirtualThread(() -> greet(server));
                    int port = server.getLocalPort();
                    try (var socket = (SSLSocket)
                            client.getSocketFactory().createSocket(new Socket(local, port), "peer.test", port, true)) {
                        socket.setSoTimeout(60_000);
                        socket.setEnabledProtocols(new String[] {version});
                        assertThat(socket.getInputStream().read()).isEqualTo(1);
                        // A resumed session, which is not checked, would have the value of the earlier one.
                        assertThat(socket.getSession().getValue("used"))
                                .as(version)
                                .isNull();
                        socket.getSession().putValue("used", true);
                    }
                }
            }
        }
    }

    /** The connectors have other versions of Vert.x and Netty than the services, whose library tests the rest. */
    @Test
    void vertxChecksAResumedSession() throws Exception {
        AtomicReference<PemTls> tls = new AtomicReference<>(PemTls.parse(peer.certificate(), null, null));
        InetAddress local = InetAddress.getLoopbackAddress();
        Vertx vertx = Vertx.vertx();
        try (ServerSocket server = peer.serverContext().getServerSocketFactory().createServerSocket(0, 2, local)) {
            NetClient client = vertx.createNetClient(new NetClientOptions()
                    .setSsl(true)
                    .setSslHandshakeTimeout(60)
                    .setHostnameVerificationAlgorithm("HTTPS")
                    .setTrustOptions(TrustOptions.wrap(
                            new NettyServerCheck(() -> tls.get().authorities()))));
            SocketAddress address = SocketAddress.inetSocketAddress(new InetSocketAddress(
                    InetAddress.getByAddress("peer.test", local.getAddress()), server.getLocalPort()));
            Thread.startVirtualThread(() -> greet(server));
            Promise<Buffer> greeted = Promise.promise();
            // On the loop, so that the handler is set before the greeting is read.
            vertx.runOnContext(_ -> client.connect(address)
                    .onFailure(greeted::fail)
                    .onSuccess(socket -> socket.handler(greeted::tryComplete)));
            greeted.future().await(1, TimeUnit.MINUTES);

            tls.set(PemTls.parse(null, null, null));
            Thread.startVirtualThread(() -> greet(server));

            assertThatThrownBy(() -> client.connect(address).await(1, TimeUnit.MINUTES))
                    .hasStackTraceContaining("resumeServerTrusted");
        } finally {
            vertx.close().await(1, TimeUnit.MINUTES);
        }
    }

    private static void greet(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.getOutputStream().write(1);
            var _ = socket.getInputStream().read();
        } catch (IOException _) {
            // The client's read fails the test.
        }
    }

    @Test
    void namesTheFieldThatItCannotRead() {
        assertThatThrownBy(() -> PemTls.parse("text", null, null)).hasMessageContaining("tls.ca");
        assertThatThrownBy(() -> PemTls.parse(null, "text", null)).hasMessageContaining("secrets.tls_key");
    }
}
