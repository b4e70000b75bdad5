package io.penstock.server;

import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.tls.Authorities;
import io.penstock.broker.tls.CertifiedKey;
import io.penstock.broker.tls.PemFiles;
import io.penstock.broker.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The certificate, key and authority files of all {@code tls} blocks of a node. */
final class CertificateFiles {
    private record Block(String listener, TlsOptions tls) {}

    private final List<Block> blocks = new ArrayList<>();

    /** Null unless the cluster has TLS. */
    private final TlsOptions cluster;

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
        cluster = options.cluster() == null ? null : options.cluster().tls();
        add("cluster", cluster);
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
     * Gives for each listener the earliest end of a certificate that it shows.
     *
     * @throws IllegalArgumentException naming a file that cannot be used
     */
    Map<String, Instant> expiries() {
        return earliestEnds(tls -> tls.certificates().stream()
                .flatMap(pair -> CertifiedKey.read(pair).chain().stream())
                .toList());
    }

    /** As {@link #expiries}, for the authorities of each {@code ca_file}. */
    Map<String, Instant> authorityExpiries() {
        return earliestEnds(tls -> tls.caFile() == null ? List.of() : PemFiles.authorities(tls.caFile()));
    }

    private Map<String, Instant> earliestEnds(Function<TlsOptions, List<X509Certificate>> read) {
        Map<String, Instant> earliest = new TreeMap<>();
        for (Block block : blocks) {
            for (X509Certificate certificate : read.apply(block.tls())) {
                earliest.merge(
                        block.listener(), certificate.getNotAfter().toInstant(), (a, b) -> a.isBefore(b) ? a : b);
            }
        }
        return earliest;
    }

    /**
     * Reads the cluster's files. The result tells whether a peer with the same {@code ca_file} would refuse this node at the
     * time of the call. Other listeners may rightly show a certificate of another authority than they trust.
     */
    BooleanSupplier refusedByPeers() {
        if (cluster == null
                || cluster.caFile() == null
                || cluster.certificates().isEmpty()) {
            return () -> false;
        }
        Authorities authorities = Authorities.of(cluster.caFile());
        X509Certificate[] chain =
                CertifiedKey.read(cluster.certificates().getFirst()).chain().toArray(X509Certificate[]::new);
        return () -> {
            try {
                authorities.checkServerTrusted(chain, "UNKNOWN");
                authorities.checkClientTrusted(chain, "UNKNOWN");
                return false;
            } catch (CertificateException _) {
                return true;
            }
        };
    }
}
