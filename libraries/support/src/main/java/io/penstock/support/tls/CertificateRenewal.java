package io.penstock.support.tls;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.tls.runtime.config.TlsConfig;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509KeyManager;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/**
 * Gives the listeners a renewed certificate. Quarkus's own periodic reload would also take a new certificate with the
 * old key, and every handshake would fail until the next period.
 */
@Singleton
class CertificateRenewal {
    private static final Logger LOG = Logger.getLogger(CertificateRenewal.class);

    private final Vertx vertx;
    private final Event<CertificateUpdatedEvent> updates;
    private final Duration interval;
    private final KeyStoreFiles files;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("certificate-renewal").daemon().factory());

    /** Owned by the timer after the start. */
    private List<Certificate> served;

    private volatile boolean failing;

    CertificateRenewal(
            Vertx vertx,
            Config config,
            Event<CertificateUpdatedEvent> updates,
            @ConfigProperty(name = "penstock.tls.check-interval", defaultValue = "10s") Duration interval) {
        this.vertx = vertx;
        this.updates = updates;
        this.interval = interval;
        this.files = new KeyStoreFiles(config);
    }

    void start(
            @Observes StartupEvent event,
            TlsConfigurationRegistry registry,
            OutgoingTls outgoing,
            MeterRegistry meters) {
        Gauge.builder("penstock.file.reload.failing", () -> failing || outgoing.isFailing() ? 1 : 0)
                .description("1 while changed certificate or authority files cannot be used")
                .register(meters);
        TlsConfiguration listener = registry.getDefault().orElse(null);
        if (listener == null || listener.getKeyStore() == null) {
            return;
        }
        try {
            served = read(listener);
        } catch (Exception e) {
            throw new ConfigurationException("quarkus.tls.key-store: " + e.getMessage());
        }
        if (interval.isPositive()) {
            var _ = timer.scheduleWithFixedDelay(
                    () -> check(listener), interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    void stop(@Observes ShutdownEvent event) {
        timer.shutdownNow();
    }

    private void check(TlsConfiguration listener) {
        // A reload encrypts the key into a new key store, which is expensive.
        if (!files.mayHaveChanged() && !failing) {
            return;
        }
        try {
            if (!listener.reload()) {
                throw new GeneralSecurityException("they cannot be read, or hold no certificate and key");
            }
            List<Certificate> now = read(listener);
            if (!now.equals(served)) {
                updates.fire(new CertificateUpdatedEvent(TlsConfig.DEFAULT_NAME, listener));
                served = now;
                LOG.info("the listener has a new certificate");
            }
            failing = false;
        } catch (Exception e) {
            if (!failing) {
                LOG.errorf(
                        "the files of quarkus.tls.key-store are not used: %s; the old certificate stays",
                        e.getMessage());
            }
            failing = true;
        }
    }

    private List<Certificate> read(TlsConfiguration listener) throws Exception {
        X509KeyManager keys = (X509KeyManager)
                listener.getKeyStoreOptions().getKeyManagerFactory(vertx).getKeyManagers()[0];
        return ServedCertificates.of(listener.getKeyStore(), keys);
    }
}
