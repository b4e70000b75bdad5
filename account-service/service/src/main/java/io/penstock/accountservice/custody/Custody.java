package io.penstock.accountservice.custody;

import io.penstock.accountservice.config.ServiceConfig;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Puts the configured store and wrapping keys together. Thread-safe. */
public final class Custody {
    private static final Logger LOG = Logger.getLogger(Custody.class);

    private final ServiceConfig.Keystore settings;
    private final SealedStore rows;
    private final SealedStore store;
    private final WrappingKeys wrappingKeys;
    private final DataKeys dataKeys;
    private final KeyVault vault;

    /**
     * Refuses incomplete settings. It touches neither the store nor Vault.
     *
     * @param rows the store in the database, whether or not it is the configured one
     */
    Custody(ServiceConfig.Keystore settings, SealedStore rows, Supplier<HttpClient> http) {
        SecureRandom random = new SecureRandom();
        this.settings = settings;
        this.rows = rows;
        this.store = isInDatabase()
                ? rows
                : new FolderStore(settings.dir()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "penstock.keystore.dir must be set, or penstock.keystore.store=database")));
        this.wrappingKeys = new WrappingKeys(settings, http, random);
        this.dataKeys = new DataKeys(store, wrappingKeys, random);
        this.vault = new LocalEncryptedKeyVault(store, dataKeys, random);
    }

    KeyVault vault() {
        return vault;
    }

    public SealedStore store() {
        return store;
    }

    public DataKeys dataKeys() {
        return dataKeys;
    }

    /**
     * Reads the wrapping keys, and imports the key folder into a database that has no keys. Call it in the transaction that
     * then checks the keys, so that a wrong folder is not kept.
     */
    public void open(boolean hasOperator) {
        requireNotMoved();
        if (isInDatabase() && isEmpty(rows)) {
            settings.dir().ifPresent(this::importFolder);
        }
        wrappingKeys.open(!hasOperator && isEmpty(store));
    }

    /** Takes a changed key file and renews Vault's token. */
    public void refresh(Instant now) {
        requireNotMoved();
        wrappingKeys.refresh(now);
    }

    private void requireNotMoved() {
        if (!isInDatabase() && !isEmpty(rows)) {
            throw new VaultException("the keys are in the database: set penstock.keystore.store=database");
        }
    }

    private void importFolder(Path dir) {
        SealedStore folder = new FolderStore(dir);
        List<String> owners = folder.owners("", Integer.MAX_VALUE);
        for (String owner : owners) {
            for (String name : folder.names(owner)) {
                folder.read(owner, name).ifPresent(entry -> rows.create(owner, name, entry));
            }
        }
        if (!owners.isEmpty()) {
            LOG.infof("importing the keys of %d owners from %s into the database", owners.size(), dir);
        }
    }

    private boolean isInDatabase() {
        return settings.store() == ServiceConfig.Keystore.Store.DATABASE;
    }

    private static boolean isEmpty(SealedStore store) {
        return store.owners("", 1).isEmpty();
    }
}
