package io.penstock.broker.leafnode;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.account.LocalAccount;
import io.penstock.broker.leaf.LeafRemote;
import io.penstock.broker.leaf.LeafUrl;
import io.penstock.broker.route.RouteAddress;
import io.penstock.broker.tls.TlsEndpoint;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.PostQuantum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/** One attempt to reach a hub, with the files of its remote as they are now. */
final class DialAttempt {
    final LeafRemote remote;
    final LeafUrl url;
    final LocalAccount account;

    /** Null when the remote has no creds file. */
    private final String jwt;

    /** Null when the remote has no key. */
    private final byte[] seed;

    private final TlsOptions tls;

    /** Null unless the remote asks for TLS. */
    private final TlsEndpoint configuredTls;

    /** What the hub names as its nodes; the other fields are written on the link's loop too. */
    volatile List<String> discovered;

    volatile Duration delay = Duration.ZERO;

    /** When the link opened, or null. */
    volatile Instant opened;

    /** Why the attempt failed, or null. */
    volatile String failure;

    /** Reads files, so it must not run on an event loop. */
    DialAttempt(LeafRemote remote, LeafUrl url, LocalAccount account) throws IOException, InvalidTokenException {
        this.remote = remote;
        this.url = url;
        this.account = account;
        if (remote.credentials() == null) {
            this.jwt = null;
            this.seed = remote.seed() == null ? null : remote.seed().getBytes(StandardCharsets.US_ASCII);
        } else {
            CredentialsFile file = CredentialsFile.parse(Files.readAllBytes(remote.credentials()));
            if (PostQuantum.isJwt(file.jwt())) {
                throw new IllegalArgumentException(PostQuantum.REFUSAL);
            }
            this.jwt = file.jwt();
            this.seed = file.seed();
        }
        this.tls = remote.tls() == null ? TlsOptions.anonymous() : remote.tls();
        this.configuredTls = remote.tls() != null || url.tls() ? TlsEndpoint.forDialling(tls) : null;
    }

    boolean asksForTls() {
        return configuredTls != null;
    }

    boolean isTlsFirst() {
        return url.webSocket() ? url.tls() : tls.handshakeFirst();
    }

    /** Begins TLS. If it fails, or the hub's key is not pinned, the channel is closed. */
    void encrypt(Channel channel, Runnable onSuccess) {
        TlsEndpoint endpoint = configuredTls == null ? TlsEndpoint.forDialling(tls) : configuredTls;
        SslHandler handler = endpoint.dialling(url.tlsName(), url.address().port());
        if (remote.tls() == null || tls.timeout().equals(TlsOptions.DEFAULT_TIMEOUT)) {
            handler.setHandshakeTimeoutMillis(remote.firstInfoTimeout().toMillis());
        }
        channel.pipeline().addFirst("tls", handler);
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess() && isPinned(handler)) {
                onSuccess.run();
            } else {
                failure = "TLS handshake: "
                        + (done.isSuccess()
                                ? "the hub's certificate is not pinned"
                                : done.cause().getMessage());
                var _ = channel.close();
            }
        });
    }

    private boolean isPinned(SslHandler handler) throws SSLPeerUnverifiedException {
        return tls.pinnedCertificates().isEmpty()
                || tls.pinnedCertificates().contains(TlsEndpoint.pin((X509Certificate)
                        handler.engine().getSession().getPeerCertificates()[0]));
    }

    /** Adds the credentials to CONNECT. */
    void logIn(ObjectNode connect, String nonce) {
        if (seed != null) {
            try (NKeyPair key = NKeyPair.fromSeed(seed.clone())) {
                byte[] signature = key.sign(nonce.getBytes(StandardCharsets.UTF_8));
                connect.put("sig", Base64.getUrlEncoder().withoutPadding().encodeToString(signature));
                connect.put(jwt == null ? "nkey" : "jwt", jwt == null ? key.publicKey() : jwt);
            }
        }
        RouteAddress address = url.address();
        if (address.user() == null) {
            // Credentials in one URL of a remote hold for all of them.
            address = remote.urls().stream()
                    .map(LeafUrl::address)
                    .filter(one -> one.user() != null)
                    .findFirst()
                    .orElse(address);
        }
        connect.put("user", address.user()).put("pass", address.password());
        if (address.password() == null) {
            connect.put("auth_token", address.user());
        }
    }
}
