package io.penstock.accountservice.custody;

import io.penstock.accountservice.config.ServiceConfig;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** The wrapping keys that the configuration names, the preferred one first. Thread-safe. */
final class WrappingKeys implements Supplier<List<WrappingKey>> {
    private static final Logger LOG = Logger.getLogger(WrappingKeys.class);

    private final ServiceConfig.Keystore settings;
    private final Optional<TransitClient> client;
    private final List<WrappingKey> transit;
    private final SecureRandom random;
    private volatile List<WrappingKey> fromFile = List.of();
    private boolean complained;

    WrappingKeys(ServiceConfig.Keystore settings, Supplier<HttpClient> http, SecureRandom random) {
        this.settings = settings;
        this.random = random;
        ServiceConfig.Transit vault = settings.transit();
        if (prefersFile() ? settings.kekFile().isEmpty() : vault.url().isEmpty()) {
            throw new IllegalArgumentException(
                    prefersFile()
                            ? "penstock.keystore.kek-file must be set, or penstock.keystore.wrapping=transit"
                            : "penstock.keystore.wrapping=transit needs penstock.keystore.transit.url");
        }
        this.client = vault.url().map(_ -> new TransitClient(vault, http.get()));
        this.transit = client.stream()
                .<WrappingKey>map(one -> new TransitWrappingKey(one, vault.mount(), vault.key()))
                .toList();
    }

    @Override
    public List<WrappingKey> get() {
        return (prefersFile()
                        ? Stream.concat(fromFile.stream(), transit.stream())
                        : Stream.concat(transit.stream(), fromFile.stream()))
                .toList();
    }

    /** @param firstStart whether there are no keys yet. Otherwise a new file would open none of them and hide the loss. */
    synchronized void open(boolean firstStart) {
        try {
            Path file = settings.kekFile().orElse(null);
            if (prefersFile() && Files.notExists(file)) {
                if (!settings.createKek()) {
                    throw new VaultException(file + " is missing, and penstock.keystore.create-kek is off");
                }
                if (!firstStart) {
                    throw new VaultException(
                            file + " is missing, but there are keys that only it can open: restore it");
                }
                KekFile.create(file, random);
            }
            readFile();
        } catch (IOException e) {
            throw new VaultException("penstock.keystore.kek-file cannot be used: " + e.getMessage(), e);
        }
    }

    /** Takes a changed file and renews Vault's token. A file that cannot be used leaves the keys as they are. */
    synchronized void refresh(Instant now) {
        try {
            readFile();
            complained = false;
        } catch (IOException e) {
            if (!complained) {
                LOG.errorf("the wrapping keys %s stay in use, because their file cannot be read: %s", ids(fromFile), e);
            }
            complained = true;
        }
        try {
            client.ifPresent(one -> one.renewIfDue(now));
        } catch (VaultAwayException e) {
            // The check of the keys reports this if they depend on Vault.
            LOG.debugf("the token was not renewed: %s", e.getMessage());
        }
    }

    private void readFile() throws IOException {
        Path file = settings.kekFile().orElse(null);
        // With transit the file is needed only until the rotation has finished.
        boolean absent = file == null || (!prefersFile() && Files.notExists(file));
        List<WrappingKey> read = absent
                ? List.of()
                : KekFile.read(file).stream()
                        .<WrappingKey>map(key -> new LocalWrappingKey(key, random))
                        .toList();
        if (!ids(read).equals(ids(fromFile))) {
            LOG.infof("wrapping keys in %s: %s", file, ids(read));
            fromFile = read;
        }
    }

    private boolean prefersFile() {
        return settings.wrapping() == ServiceConfig.Keystore.Wrapping.FILE;
    }

    private static List<String> ids(List<WrappingKey> keys) {
        return keys.stream().map(WrappingKey::id).toList();
    }
}
