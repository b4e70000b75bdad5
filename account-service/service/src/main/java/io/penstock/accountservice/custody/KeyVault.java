package io.penstock.accountservice.custody;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeySigner;
import java.util.List;
import java.util.Optional;

/**
 * Keeps private keys. Seeds never leave an implementation: callers get public keys and signatures. It is thread-safe, and
 * keeps nothing in memory that another replica could change.
 */
public interface KeyVault {
    /** Makes a key at this place and returns its public key. Fails with {@link VaultException} when one is there. */
    String generate(KeyRef ref, KeyType type);

    /** Whether there is a key at this place. */
    boolean contains(KeyRef ref);

    /** The versions that a group has, in ascending order. */
    List<Integer> versions(String owner, String group);

    /** The public key at this place, of a new key if there is none. */
    default String ensure(KeyRef ref, KeyType type) {
        return contains(ref) ? publicKey(ref) : generate(ref, type);
    }

    /** Public key at this place, read from the key itself. */
    String publicKey(KeyRef ref);

    /**
     * A signer for the key at this place.
     *
     * @param publicKey what the caller's own records say the key is; signing fails when the key is another
     */
    NKeySigner signer(KeyRef ref, String publicKey);

    /** Destroys one key; nothing happens when there is none. */
    void destroy(KeyRef ref);

    /** Destroys every key of an owner and what could decrypt copies of them. */
    void destroyOwner(String owner);

    /** Encrypts a value under the owner's data key, bound to a context, and wipes the value. The caller stores the result. */
    String seal(String owner, String context, byte[] value);

    /** Empty if the text is damaged, or was sealed for another owner or context. */
    Optional<byte[]> unseal(String owner, String context, String sealed);
}
