package io.penstock.billing.catalog;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The names of a plan's limits. */
public final class Limits {
    public static final long UNLIMITED = -1;

    /** Optional in the catalogue, because versions were sold before it existed. */
    static final String ARCHIVE = "archive_bytes";

    /** Shared by all accounts of an organisation. */
    public static final List<String> POOLED = List.of(
            "accounts",
            "projects",
            "members",
            "connections",
            "storage_bytes",
            "memory_bytes",
            "streams",
            "consumers",
            ARCHIVE);

    /** The most that one account may have. */
    public static final List<String> CEILINGS =
            List.of("subscriptions", "payload_bytes", "imports", "exports", "leaf_nodes", "max_ack_pending");

    /** Those that every plan has. */
    public static final List<String> REQUIRED =
            Stream.concat(POOLED.stream(), CEILINGS.stream()).toList();

    /** The most that one account may do in a second on each node. These are optional: one that is left out is unlimited. */
    public static final List<String> RATES =
            List.of("messages_per_second", "bytes_per_second", "api_calls_per_second", "connects_per_second");

    /** Every name that a plan or an override may set. */
    public static final List<String> ALL =
            Stream.concat(REQUIRED.stream(), RATES.stream()).toList();

    private Limits() {}

    /** The archive limit of a version that names none. */
    static long impliedArchive(Map<String, Long> limits) {
        return limits.get("storage_bytes") == UNLIMITED ? UNLIMITED : 0;
    }

    /** Whether {@code value} is above {@code limit}. Either may be unlimited. */
    public static boolean exceeds(long value, long limit) {
        return limit != UNLIMITED && (value == UNLIMITED || value > limit);
    }
}
