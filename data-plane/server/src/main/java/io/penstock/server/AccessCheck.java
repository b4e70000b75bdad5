package io.penstock.server;

import io.penstock.broker.Broker;
import io.penstock.broker.auth.AccessControl;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthConfigException;
import io.penstock.broker.auth.OperatorConfig;
import io.penstock.broker.node.Brokers;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.log.LogSettings;
import io.penstock.server.log.ServerLog;
import io.penstock.server.warmup.ScratchFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;

/**
 * For {@code -t}: puts accounts, users and trust into force on a broker that never listens, and so finds what a start
 * would refuse. Neither the resolver's folder nor its URL is touched.
 */
final class AccessCheck {
    private AccessCheck() {}

    static void run(ServerOptions options) throws ConfigException {
        try {
            ServerLog.get().configure(new LogSettings(Path.of("/dev/null"), 0, 0, false, false, false, false));
            OperatorConfig operator = options.auth().operator();
            ResolverConfig.Kind kind =
                    operator == null ? null : operator.resolver().kind();
            if (kind != ResolverConfig.Kind.FULL && kind != ResolverConfig.Kind.URL) {
                install(options, options.auth());
                return;
            }
            try (ScratchFolder scratch = new ScratchFolder(Files.createTempDirectory("nats-server-check"))) {
                install(options, withFolder(options.auth(), scratch.path()));
            }
        } catch (AuthConfigException e) {
            throw new ConfigException(null, e.getMessage());
        } catch (IOException e) {
            throw new ConfigException(null, "accounts cannot be checked without a temporary folder: " + e);
        }
    }

    private static void install(ServerOptions options, AuthConfig auth) throws AuthConfigException {
        try (Broker broker = Brokers.create(
                Identities.create(options, null),
                options.broker().toBuilder().cluster(null).build())) {
            AccessControl.install(broker, auth, InstantSource.system()).close();
        }
    }

    private static AuthConfig withFolder(AuthConfig auth, Path folder) {
        OperatorConfig operator = auth.operator();
        ResolverConfig own = operator.resolver();
        ResolverConfig resolver = new ResolverConfig(
                ResolverConfig.Kind.FULL,
                folder,
                null,
                own.allowDelete(),
                own.hardDelete(),
                own.interval(),
                own.timeToLive(),
                own.limit(),
                own.timeout());
        return new AuthConfig(
                auth.authorization(),
                auth.accounts(),
                auth.mappings(),
                auth.noAuthUser(),
                auth.systemAccount(),
                auth.systemAccountDisabled(),
                new OperatorConfig(
                        operator.operatorJwts(),
                        operator.trustedKeys(),
                        resolver,
                        operator.preload(),
                        operator.pinnedAccounts(),
                        operator.defaultSentinel()));
    }
}
