package io.penstock.support.observe;

import io.quarkus.runtime.StartupEvent;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.quarkus.tls.TlsConfiguration;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.tls.runtime.config.TlsConfig;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** When the certificate that the service presents ends. It follows events, since the registry may hold a refused renewal. */
@Singleton
final class CertificateGauge implements GaugeSource {
    private volatile Optional<Instant> expiry = Optional.empty();

    void started(@Observes StartupEvent event, TlsConfigurationRegistry registry) {
        registry.getDefault().ifPresent(this::use);
    }

    void renewed(@Observes CertificateUpdatedEvent event) {
        if (TlsConfig.DEFAULT_NAME.equals(event.name())) {
            use(event.tlsConfiguration());
        }
    }

    @Override
    public String name() {
        return "certificate";
    }

    @Override
    public void read(Gauges gauges) {
        expiry.ifPresent(end -> gauges.add(
                "penstock_certificate_expiry_timestamp_seconds",
                "When the first certificate of the listener's chain ends.",
                end.getEpochSecond(),
                "listener",
                "https"));
    }

    private void use(TlsConfiguration tls) {
        expiry = Optional.ofNullable(tls.getKeyStore()).flatMap(CertificateGauge::firstExpiry);
    }

    private static Optional<Instant> firstExpiry(KeyStore store) {
        try {
            Stream.Builder<Instant> ends = Stream.builder();
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias)) {
                    for (Certificate link : store.getCertificateChain(alias)) {
                        ends.add(((X509Certificate) link).getNotAfter().toInstant());
                    }
                }
            }
            return ends.build().min(Comparator.naturalOrder());
        } catch (KeyStoreException notLoaded) {
            throw new IllegalStateException(notLoaded);
        }
    }
}
