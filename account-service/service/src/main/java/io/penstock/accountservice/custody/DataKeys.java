package io.penstock.accountservice.custody;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The owners' data keys, each stored under a wrapping key.
 *
 * <p>A new data key is wrapped with the key that wraps the operator's, not with the preferred one. Adding a wrapping key to
 * one replica therefore changes nothing that the others read, until a rotation wraps the operator's data key again.
 */
public final class DataKeys {
    /** The owner whose data key is the first of every store. */
    public static final String OPERATOR = "operator";

    static final String ENTRY = "dek";

    private final SealedStore store;
    private final Supplier<List<WrappingKey>> wrappingKeys;
    private final SecureRandom random;

    /** @param wrappingKeys those that this process has now, the preferred one first */
    DataKeys(SealedStore store, Supplier<List<WrappingKey>> wrappingKeys, SecureRandom random) {
        this.store = store;
        this.wrappingKeys = wrappingKeys;
        this.random = random;
    }

    /** The owner's key, for the caller to wipe. */
    byte[] open(String owner) {
        byte[] wrapped =
                store.read(owner, ENTRY).orElseThrow(() -> new VaultException("there is no data key of " + owner));
        return keyOf(owner, wrapped).unwrap(context(owner), wrapped);
    }

    /** As {@link #open}, after making the key if there is none. */
    byte[] openOrCreate(String owner) {
        if (store.read(owner, ENTRY).isEmpty()) {
            WrappingKey inUse = store.read(OPERATOR, ENTRY)
                    .map(wrapped -> keyOf(OPERATOR, wrapped))
                    .orElseGet(this::preferred);
            byte[] key = new byte[Envelope.KEY_LENGTH];
            random.nextBytes(key);
            // If another replica was first, its key is the one that counts.
            boolean _ = store.create(owner, ENTRY, inUse.wrap(context(owner), key));
            Arrays.fill(key, (byte) 0);
        }
        return open(owner);
    }

    /** Ids of the wrapping keys that this process has, the preferred one first. */
    public List<String> wrappingKeyIds() {
        return wrappingKeys.get().stream().map(WrappingKey::id).toList();
    }

    /** The preferred wrapping key with its newest version, in the form of {@link #wrappedWith}. */
    public String newestVersion() {
        WrappingKey key = preferred();
        return key.versionOf("probe", key.wrap("probe", new byte[Envelope.KEY_LENGTH]))
                .orElseThrow(() -> new VaultException(key.id() + " gives a ciphertext of an unknown form"));
    }

    /** The wrapping key and version of an owner's data key, or {@code unknown}; empty if the owner has no data key. */
    public Optional<String> wrappedWith(String owner) {
        return store.read(owner, ENTRY)
                .map(wrapped -> wrappingKeys.get().stream()
                        .flatMap(key -> key.versionOf(context(owner), wrapped).stream())
                        .findFirst()
                        .orElse("unknown"));
    }

    /** Wraps an owner's data key with the preferred key. The old entry stays unless the new one is seen to open. */
    public void rewrap(String owner) {
        byte[] key = open(owner);
        byte[] check = new byte[0];
        try {
            WrappingKey target = preferred();
            byte[] wrapped = target.wrap(context(owner), key);
            check = target.unwrap(context(owner), wrapped);
            if (!MessageDigest.isEqual(key, check)) {
                throw new VaultException(target.id() + " does not give back what it wrapped");
            }
            store.replace(owner, ENTRY, wrapped);
        } finally {
            Arrays.fill(key, (byte) 0);
            Arrays.fill(check, (byte) 0);
        }
    }

    private WrappingKey preferred() {
        return wrappingKeys.get().stream()
                .findFirst()
                .orElseThrow(() -> new VaultException("no wrapping key has been read"));
    }

    private WrappingKey keyOf(String owner, byte[] wrapped) {
        return wrappingKeys.get().stream()
                .filter(key -> key.versionOf(context(owner), wrapped).isPresent())
                .findFirst()
                .orElseThrow(() -> new VaultException(
                        "the data key of " + owner + " opens with none of the wrapping keys " + wrappingKeyIds()
                                + ": check penstock.keystore.kek-file and penstock.keystore.transit"));
    }

    private static String context(String owner) {
        return "dek|" + owner;
    }
}
