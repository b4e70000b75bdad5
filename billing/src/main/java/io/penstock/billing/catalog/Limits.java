package io.penstock.billing.catalog;

import java.util.List;
import java.util.stream.Stream;

/** The names of a plan's limits. */
public final class Limits {
    public static final long UNLIMITED = -1;

    /** Shared by all accounts of an organisation. */
    public static final List<String> POOLED = List.of(
            "accounts", "projects", "members", "connections", "storage_bytes", "memory_bytes", "streams", "consumers");

    /** The most that one account may have. */
    public static final List<String> CEILINGS =
            List.of("subscriptions", "payload_bytes", "imports", "exports", "leaf_nodes", "max_ack_pending");

    public static final List<String> ALL =
            Stream.concat(POOLED.stream(), CEILINGS.stream()).toList();

    private Limits() {}

    /** Whether {@code value} is above {@code limit}. Either may be unlimited. */
    public static boolean exceeds(long value, long limit) {
        return limit != UNLIMITED && (value == UNLIMITED || value > limit);
    }
}
