package io.penstock.broker.leaf;

import io.penstock.broker.tls.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * One entry of {@code leafnodes.remotes}.
 *
 * @param account the account of this node that the link serves
 * @param credentials a creds file, read at each attempt, or null
 * @param seed the seed of a user nkey, or null
 * @param tls null when only the URL or the hub asks for TLS
 * @param denyImports subjects that are not taken from the hub, as wire bytes
 * @param denyExports subjects that are not sent to it
 * @param firstInfoTimeout how long the hub may take for each step of the handshake
 */
public record LeafRemote(
        List<LeafUrl> urls,
        String account,
        Path credentials,
        String seed,
        TlsOptions tls,
        List<String> denyImports,
        List<String> denyExports,
        LeafCompression compression,
        Duration firstInfoTimeout,
        Duration dialTimeout,
        Set<Flag> flags) {
    public static final Duration DEFAULT_INFO_TIMEOUT = Duration.ofSeconds(10);
    public static final Duration DEFAULT_DIAL_TIMEOUT = Duration.ofSeconds(2);

    /** The switches of a remote; all are off by default. */
    public enum Flag {
        /** This side is the hub although it dials. */
        HUB,
        /** The URLs are tried in their order. */
        NO_RANDOMIZE,
        /** WebSocket messages are deflated. */
        WS_COMPRESSION,
        /** WebSocket frames are not masked if the hub agrees. */
        WS_NO_MASKING,
        /** The link is not told the interest of other leaf nodes. */
        ISOLATE,
        /** The other side is asked for the same. */
        REQUEST_ISOLATION,
        /** Addresses that the hub names are not dialled. */
        IGNORE_DISCOVERED_SERVERS
    }

    public LeafRemote {
        urls = List.copyOf(urls);
        denyImports = List.copyOf(denyImports);
        denyExports = List.copyOf(denyExports);
        flags = Set.copyOf(flags);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    @Override
    public String toString() {
        return urls + " for account " + account;
    }
}
