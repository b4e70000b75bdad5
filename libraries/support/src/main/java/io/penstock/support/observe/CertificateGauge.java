package io.penstock.support.observe;

import io.penstock.support.tls.OutgoingTls;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Reports on the certificate that the service presents, and on its authority file. It follows events, since the registry may
 * hold a refused renewal.
 */
@Singleton
final class CertificateGauge implements GaugeSource {
    private final OutgoingTls outgoing;
    private volatile List<X509Certificate[]> chains = List.of();

    CertificateGauge(OutgoingTls outgoing) {
        this.outgoing = outgoing;
    }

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
        List<X509Certificate[]> served = chains;
        served.stream()
                .flatMap(Arrays::stream)
                .map(link -> link.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .ifPresent(end -> gauges.add(
                        "penstock_certificate_expiry_timestamp_seconds",
                        "When the first certificate of the listener's chain ends.",
                        end.getEpochSecond(),
                        "listener",
                        "https"));
        outgoing.authorityExpiry().ifPresent(end -> {
            gauges.add(
                    "penstock_authority_expiry_timestamp_seconds",
                    "When the first authority of the authority file ends.",
                    end.getEpochSecond(),
                    "listener",
                    "outgoing");
            gauges.add(
                    "penstock_certificate_untrusted",
                    "Whether the service's own authorities refuse its certificate.",
                    served.stream().allMatch(outgoing::trustsIssuerOf) ? 0 : 1);
        });
    }

    private void use(TlsConfiguration tls) {
        chains = tls.getKeyStore() == null ? List.of() : chainsOf(tls.getKeyStore());
    }

    private static List<X509Certificate[]> chainsOf(KeyStore store) {
        try {
            List<X509Certificate[]> all = new ArrayList<>();
            for (String alias : Collections.list(store.aliases())) {
                if (store.isKeyEntry(alias)) {
                    Certificate[] chain = store.getCertificateChain(alias);
                    all.add(Arrays.copyOf(chain, chain.length, X509Certificate[].class));
                }
            }
            return all;
        } catch (KeyStoreException notLoaded) {
            throw new IllegalStateException(notLoaded);
        }
    }
}
