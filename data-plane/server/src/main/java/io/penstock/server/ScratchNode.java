package io.penstock.server;

import io.penstock.broker.Broker;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.auth.AccessControl;
import io.penstock.broker.auth.AuthConfigException;
import io.penstock.broker.node.Brokers;
import io.penstock.broker.tls.TlsOptions;
import io.penstock.claims.NKeySigner;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.log.ServerLog;
import io.penstock.server.warmup.ScratchCluster;
import io.penstock.storage.disk.FileDisk;
import io.penstock.storage.disk.ScratchDisk;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node of the warm-up: a broker with JetStream, without signals, monitoring or metering. */
final class ScratchNode implements ScratchCluster.Member {
    private static final long START_SECONDS = 10;

    private final ServerOptions options;
    private final NKeySigner key;
    private final ServerIdentity identity;
    private final Broker broker;
    private AccessControl access;
    private JetStreamPart jetStream;

    ScratchNode(ServerOptions options, TlsOptions tls) {
        this.options = options;
        this.key = Identities.key(options);
        this.identity = Identities.create(options, key);
        this.broker = Brokers.create(
                identity,
                PartOptions.broker(options).toBuilder().eventLoops(2).tls(tls).build());
    }

    @Override
    public Broker start() throws IOException {
        NodeEnvironment environment = new NodeEnvironment(
                new ScratchDisk(FileDisk.INSTANCE),
                // A new store has promised nothing to a leader, so it may vote at once.
                System.nanoTime() - TimeUnit.MINUTES.toNanos(1),
                () -> ScratchCluster.SIZE,
                (reason, _) -> ServerLog.get().debug(identity.name() + ": " + reason));
        try {
            access = AccessControl.install(broker, options.auth(), key, InstantSource.system());
            jetStream = JetStreamPart.start(broker, identity, options, this::load, environment);
            Node.await(broker.start(), START_SECONDS);
            return broker;
        } catch (AuthConfigException | Node.FatalException | ExecutionException | TimeoutException e) {
            throw new IOException(Node.cause(e), e);
        }
    }

    private void load(String account) {
        var _ = access.account(account);
    }

    @Override
    public boolean joined() {
        return jetStream.monitor().notJoined() == null
                && jetStream
                        .clusterFigures()
                        .filter(cluster -> cluster.members() == ScratchCluster.SIZE)
                        .isPresent();
    }

    @Override
    public void close() {
        try (broker;
                AccessControl _ = access) {
            if (jetStream != null) {
                jetStream.close();
            }
        }
    }
}
