package io.penstock.accountservice.custody;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeySigner;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Signs in this process. Each seed is sealed under a data key of its owner (DEK), which is stored under a wrapping key.
 *
 * <pre>
 * OWNER/dek               the wrapped DEK, context dek|OWNER
 * OWNER/GROUP.VERSION     envelope of the seed under the DEK, context key|OWNER|GROUP|VERSION
 * </pre>
 *
 * <p>Nothing is kept between two signatures: a signature reads and opens both entries, signs and wipes. Moving or
 * exchanging entries makes them fail to open. Destroying an owner's DEK makes every copy of its keys useless.
 */
final class LocalEncryptedKeyVault implements KeyVault {
    /** Begins the context of a sealed value, so that {@link #unseal} can never open a signing key. */
    private static final String VALUE = "value|";

    private final SealedStore store;
    private final DataKeys dataKeys;
    private final SecureRandom random;

    LocalEncryptedKeyVault(SealedStore store, DataKeys dataKeys, SecureRandom random) {
        this.store = store;
        this.dataKeys = dataKeys;
        this.random = random;
    }

    @Override
    public String generate(KeyRef ref, KeyType type) {
        byte[] dek = null;
        byte[] seed = null;
        try (NKeyPair pair = NKeyPair.generate(type, random)) {
            dek = dataKeys.openOrCreate(ref.owner());
            seed = pair.seed();
            if (!store.create(ref.owner(), entry(ref), Envelope.seal(dek, context(ref), seed, random))) {
                throw new VaultException("there is a key at " + ref + " already");
            }
            return pair.publicKey();
        } finally {
            wipe(dek, seed);
        }
    }

    @Override
    public boolean contains(KeyRef ref) {
        return store.read(ref.owner(), entry(ref)).isPresent();
    }

    @Override
    public List<Integer> versions(String owner, String group) {
        return store.names(owner).stream()
                .filter(name -> name.matches(Pattern.quote(group) + "\\.\\d{1,9}"))
                .map(name -> Integer.valueOf(name.substring(group.length() + 1)))
                .sorted()
                .toList();
    }

    @Override
    public String publicKey(KeyRef ref) {
        try (NKeyPair pair = load(ref)) {
            return pair.publicKey();
        }
    }

    @Override
    public NKeySigner signer(KeyRef ref, String publicKey) {
        return new NKeySigner() {
            @Override
            public String publicKey() {
                return publicKey;
            }

            @Override
            public byte[] sign(byte[] data) {
                try (NKeyPair pair = load(ref)) {
                    if (!pair.publicKey().equals(publicKey)) {
                        throw new VaultException("the key at " + ref + " is not " + publicKey);
                    }
                    return pair.sign(data);
                }
            }
        };
    }

    @Override
    public void destroy(KeyRef ref) {
        store.delete(ref.owner(), entry(ref));
    }

    @Override
    public void destroyOwner(String owner) {
        // The DEK first: from here on every copy of the other entries is useless.
        store.delete(owner, DataKeys.ENTRY);
        store.deleteOwner(owner);
    }

    @Override
    public String seal(String owner, String context, byte[] value) {
        byte[] dek = dataKeys.open(owner);
        try {
            return Base64.getEncoder().encodeToString(Envelope.seal(dek, VALUE + context, value, random));
        } finally {
            wipe(dek, value);
        }
    }

    @Override
    public Optional<byte[]> unseal(String owner, String context, String sealed) {
        byte[] dek = dataKeys.open(owner);
        try {
            return Optional.of(
                    Envelope.open(dek, VALUE + context, Base64.getDecoder().decode(sealed)));
        } catch (VaultException | IllegalArgumentException _) {
            return Optional.empty();
        } finally {
            wipe(dek);
        }
    }

    private NKeyPair load(KeyRef ref) {
        byte[] sealed =
                store.read(ref.owner(), entry(ref)).orElseThrow(() -> new VaultException("there is no key at " + ref));
        byte[] dek = null;
        byte[] seed = null;
        try {
            dek = dataKeys.open(ref.owner());
            seed = Envelope.open(dek, context(ref), sealed);
            return NKeyPair.fromSeed(seed);
        } finally {
            wipe(dek, seed);
        }
    }

    private static String entry(KeyRef ref) {
        return ref.group() + "." + ref.version();
    }

    private static String context(KeyRef ref) {
        return "key|" + ref.owner() + "|" + ref.group() + "|" + ref.version();
    }

    private static void wipe(byte[]... secrets) {
        for (byte[] secret : secrets) {
            if (secret != null) {
                Arrays.fill(secret, (byte) 0);
            }
        }
    }
}
