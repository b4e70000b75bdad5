package io.penstock.billing.store;

import java.util.UUID;

/** Random ids with a prefix that names their kind. They have no order. */
public final class Ids {
    private Ids() {}

    public static String next(String prefix) {
        return prefix + "_" + UUID.randomUUID().toString().replace("-", "");
    }
}
