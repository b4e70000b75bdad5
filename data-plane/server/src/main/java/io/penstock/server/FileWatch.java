package io.penstock.server;

import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthConfigException;
import io.penstock.broker.auth.OperatorConfig;
import io.penstock.server.config.Configuration;
import io.penstock.server.config.Flags;
import io.penstock.server.config.ServerOptions;
import io.penstock.server.config.syntax.ConfigException;
import io.penstock.server.log.ServerLog;
import io.penstock.server.monitor.FileFigures;
import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Notices renewed certificates and a new JWT of the operator. Nothing else of a changed configuration is taken without a
 * signal. Owned by the main thread; {@link #figures} is for any.
 */
final class FileWatch {
    /** Puts other trust into force. */
    interface TrustChange {
        void apply(AuthConfig next) throws AuthConfigException;
    }

    /** The certificate files at one moment. */
    record Loaded(
            String digest,
            Map<String, Instant> expiries,
            Map<String, Instant> authorityExpiries,
            BooleanSupplier refusedByPeers) {
        static Loaded read(ServerOptions options) throws ConfigException {
            CertificateFiles files = new CertificateFiles(options.broker());
            try {
                // The digest comes first, so that a file that changes meanwhile is read again at the next check.
                return new Loaded(files.digest(), files.expiries(), files.authorityExpiries(), files.refusedByPeers());
            } catch (IllegalArgumentException e) {
                throw new ConfigException(null, e.getMessage());
            }
        }
    }

    private final ServerLog log = ServerLog.get();
    private final Flags flags;
    private long checkedAt = System.nanoTime();

    private volatile Loaded loaded = new Loaded("", Map.of(), Map.of(), () -> false);

    /** Why the files cannot be used, or null. */
    private volatile String certificateProblem;

    private volatile String operatorProblem;

    FileWatch(Flags flags) {
        this.flags = flags;
    }

    /** Notes what a start or a reload has put into force. */
    void inForce(Loaded now) {
        loaded = now;
        certificateProblem = null;
        operatorProblem = null;
    }

    long nanosUntilCheck(ServerOptions options) {
        long interval = options.fileChecks().interval().toNanos();
        return interval == 0 ? Long.MAX_VALUE : Math.max(0, interval - (System.nanoTime() - checkedAt));
    }

    /**
     * @param renew reads the certificate files anew, and throws an IllegalArgumentException when it cannot
     * @return the options that are in force afterwards
     */
    ServerOptions check(ServerOptions options, Runnable renew, TrustChange trust) {
        checkedAt = System.nanoTime();
        checkCertificates(options, renew);
        return options.fileChecks().operator() ? checkOperator(options, trust) : options;
    }

    private void checkCertificates(ServerOptions options, Runnable renew) {
        try {
            // After a failure some listeners may have other files than the digest says.
            if (certificateProblem != null
                    || !new CertificateFiles(options.broker()).digest().equals(loaded.digest())) {
                Loaded now = Loaded.read(options);
                renew.run();
                loaded = now;
                log.info("Reloaded: certificate files");
            }
            certificateProblem = null;
        } catch (ConfigException | IllegalArgumentException e) {
            certificateProblem = report(certificateProblem, "Changed certificate files are not used: ", e);
        }
    }

    private ServerOptions checkOperator(ServerOptions options, TrustChange trust) {
        try {
            OperatorConfig read =
                    Configuration.load(flags, System::getenv).options().auth().operator();
            if (read == null) {
                throw new ConfigException(null, "the configuration names no operator any more");
            }
            OperatorConfig old = options.auth().operator();
            OperatorConfig next = old.withJwts(read.operatorJwts(), read.preload());
            ServerOptions changed = options;
            if (!next.equals(old)) {
                changed = options.withAuth(options.auth().withOperator(next));
                trust.apply(changed.auth());
                log.info("Reloaded: operator");
            }
            operatorProblem = null;
            return changed;
        } catch (ConfigException | AuthConfigException e) {
            operatorProblem = report(operatorProblem, "The operator is not reloaded: ", e);
            return options;
        }
    }

    /** Logs a problem once, however long it lasts. */
    private String report(String known, String prefix, Exception problem) {
        String text = prefix + problem.getMessage();
        if (!text.equals(known)) {
            log.error(text);
        }
        return text;
    }

    FileFigures figures() {
        Loaded now = loaded;
        return new FileFigures(
                now.expiries(),
                now.authorityExpiries(),
                now.refusedByPeers().getAsBoolean(),
                certificateProblem != null || operatorProblem != null);
    }
}
