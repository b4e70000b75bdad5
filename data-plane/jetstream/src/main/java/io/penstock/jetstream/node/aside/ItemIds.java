package io.penstock.jetstream.node.aside;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Makes ids that are short, safe in a shell, and the same after a restart. */
final class ItemIds {
    private static final int DIGITS = 10;

    private ItemIds() {}

    static String of(String prefix, String key) {
        String hash =
                UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).toString();
        return prefix + "-" + hash.substring(hash.length() - DIGITS);
    }
}
