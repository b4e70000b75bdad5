package io.penstock.accountservice.custody;

import java.util.List;
import java.util.Optional;

/** Encrypted entries by owner and name. A failure throws {@link VaultException} and never looks like an absent entry. */
public interface SealedStore {
    /** Equal for two processes that use the same store. */
    String id();

    Optional<byte[]> read(String owner, String name);

    /** Stores an entry durably. False when the name is taken. */
    boolean create(String owner, String name, byte[] sealed);

    /** Replaces an entry atomically; nothing happens when there is none. */
    void replace(String owner, String name, byte[] sealed);

    void delete(String owner, String name);

    void deleteOwner(String owner);

    List<String> names(String owner);

    /** At most {@code limit} owners that sort after the given one, in ascending order. */
    List<String> owners(String after, int limit);
}
