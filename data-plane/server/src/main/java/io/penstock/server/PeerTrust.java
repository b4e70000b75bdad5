package io.penstock.server;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.penstock.broker.route.ClusterOptions;
import io.penstock.broker.route.NodeTls;
import io.penstock.consensus.link.LinkTrust;
import io.penstock.server.log.ServerLog;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The peer links trust whom the routes do: the same secret, the same rules for certificates, also after a reload. */
final class PeerTrust implements LinkTrust {
    private final Supplier<ClusterOptions> options;

    /** The options whose files were read into {@link #tls}. Both are guarded by this. */
    private ClusterOptions read;

    private NodeTls tls;

    private final Set<Channel> encrypted = ConcurrentHashMap.newKeySet();

    PeerTrust(Supplier<ClusterOptions> options) {
        this.options = options;
    }

    /** After a reload: closes the links of nodes whose key is no longer pinned. */
    void closeUnpinned() {
        for (Channel channel : encrypted) {
            if (NodeTls.isUnpinned(channel, options.get())) {
                var _ = channel.close();
            }
        }
    }

    @Override
    public String secret() {
        ClusterOptions cluster = options.get();
        return cluster.asksForPassword() ? cluster.user() + ":" + cluster.password() : "";
    }

    /** Reads the files now, when they are known to be good. At the next link they may be half written. */
    synchronized void readFiles() {
        ClusterOptions cluster = options.get();
        try {
            tls = NodeTls.of(cluster);
        } catch (IllegalArgumentException e) {
            if (tls == null) {
                throw e;
            }
            ServerLog.get().error("peer links keep their old certificate: " + e.getMessage());
        }
        read = cluster;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equal options of a reload may name files that have changed
    public synchronized SslHandler encrypt(Channel channel, InetSocketAddress called) {
        if (options.get() != read) {
            readFiles();
        }
        if (tls == null) {
            return null;
        }
        encrypted.add(channel);
        channel.closeFuture().addListener(ignored -> encrypted.remove(channel));
        return called == null ? tls.accepting() : tls.dialling(called.getHostString(), called.getPort());
    }
}
