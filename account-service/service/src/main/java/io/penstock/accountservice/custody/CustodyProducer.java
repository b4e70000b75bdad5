package io.penstock.accountservice.custody;

import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.support.tls.OutgoingTls;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import javax.sql.DataSource;

/** Chooses the key store and the sources of time and randomness. */
@ApplicationScoped
class CustodyProducer {
    @Produces
    @Singleton
    Custody custody(ServiceConfig config, DataSource database, OutgoingTls tls) {
        Optional<Path> caFile = config.keystore().transit().caFile();
        return new Custody(
                config.keystore(),
                new DatabaseStore(database),
                () -> HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(TransitClient.TIMEOUT)
                        // A standby node of Vault may redirect to the active one.
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .sslContext((caFile.isPresent() ? OutgoingTls.of(caFile) : tls).sslContext())
                        .build());
    }

    @Produces
    @ApplicationScoped
    KeyVault vault(Custody custody) {
        return custody.vault();
    }

    @Produces
    @Singleton
    Clock clock() {
        return Clock.systemUTC();
    }
}
