package io.penstock.accountservice.custody;

import java.util.Optional;

/** A key that encrypts the owners' data keys. Plain keys stay the caller's to wipe. */
interface WrappingKey {
    /** Names the key without revealing it; equal on all replicas that have it. */
    String id();

    byte[] wrap(String context, byte[] dataKey);

    byte[] unwrap(String context, byte[] wrapped);

    /** Names the key and its version if it made {@code wrapped}. It asks no other service. */
    Optional<String> versionOf(String context, byte[] wrapped);
}
