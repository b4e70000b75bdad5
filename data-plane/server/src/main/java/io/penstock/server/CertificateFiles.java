package io.penstock.server;

import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.tls.CertifiedKey;
import io.penstock.broker.tls.PemFiles;
import io.penstock.broker.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The certificate, key and authority files of all {@code tls} blocks of a node. */
final class CertificateFiles {
    private record Block(String listener, TlsOptions tls) {}

    private final List<Block> blocks = new ArrayList<>();

    CertificateFiles(BrokerOptions options) {
        add("client", options.tls());
        add(
                "websocket",
                options.webSocket() == null ? null : options.webSocket().tls());
        add(
                "leafnodes",
                options.leaves().listener() == null
                        ? null
                        : options.leaves().listener().tls());
        add("mqtt", options.mqtt() == null ? null : options.mqtt().tls());
        add("cluster", options.cluster() == null ? null : options.cluster().tls());
        if (options.gateway() != null) {
            add("gateway", options.gateway().tls());
            options.gateway().remotes().forEach(remote -> add("gateway", remote.tls()));
        }
        options.leaves().remotes().forEach(remote -> add("remotes", remote.tls()));
    }

    private void add(String listener, TlsOptions tls) {
        if (tls != null) {
            blocks.add(new Block(listener, tls));
        }
    }

    /** Changes with the content of any file. Times of modification would miss a swapped symbolic link. */
    String digest() {
        StringBuilder all = new StringBuilder();
        for (Block block : blocks) {
            for (TlsOptions.Certificate pair : block.tls().certificates()) {
                all.append(digest(pair.certFile())).append(digest(pair.keyFile()));
            }
            if (block.tls().caFile() != null) {
                all.append(digest(block.tls().caFile()));
            }
        }
        return all.toString();
    }

    private static String digest(Path file) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
        } catch (IOException _) {
            return "unreadable";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Reads all files, and gives for each listener the earliest end of a certificate that it shows.
     *
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    Map<String, Instant> expiries() {
        Map<String, Instant> earliest = new TreeMap<>();
        for (Block block : blocks) {
            for (TlsOptions.Certificate pair : block.tls().certificates()) {
                for (X509Certificate certificate : CertifiedKey.read(pair).chain()) {
                    earliest.merge(
                            block.listener(), certificate.getNotAfter().toInstant(), (a, b) -> a.isBefore(b) ? a : b);
                }
            }
            if (block.tls().caFile() != null) {
                var _ = PemFiles.authorities(block.tls().caFile());
            }
        }
        return earliest;
    }
}
