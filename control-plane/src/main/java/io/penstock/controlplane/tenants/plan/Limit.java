package io.penstock.controlplane.tenants.plan;

import io.penstock.protocol.text.ByteSizes;
import java.util.Locale;

/** The limits of a plan. A pooled one is divided among an organisation's accounts; the others are ceilings for each account. */
public enum Limit {
    ACCOUNTS(true, "account", "accounts"),
    PROJECTS(true, "project", "projects"),
    /** Members and open invitations. */
    MEMBERS(true, "member", "members"),
    CONNECTIONS(true, "connection", "connections"),
    /** Counts every replica. */
    STORAGE_BYTES(true, null, "of storage"),
    /** Counts every replica. */
    MEMORY_BYTES(true, null, "of memory"),
    /** Counts each archived byte once. */
    ARCHIVE_BYTES(true, null, "of archive"),
    STREAMS(true, "stream", "streams"),
    CONSUMERS(true, "consumer", "consumers"),
    SUBSCRIPTIONS(false, "subscription", "subscriptions"),
    PAYLOAD_BYTES(false, null, "of payload"),
    IMPORTS(false, "import", "imports"),
    EXPORTS(false, "export", "exports"),
    LEAF_NODES(false, "leaf node", "leaf nodes"),
    MAX_ACK_PENDING(false, "pending ack", "pending acks"),
    /** Those of deleted accounts do not count. */
    CONNECTORS(true, "connector", "connectors"),
    SCHEMA_VERSIONS(false, "schema version", "schema versions");

    private final boolean pooled;

    /** Null for a size. */
    private final String singular;

    private final String plural;

    Limit(boolean pooled, String singular, String plural) {
        this.pooled = pooled;
        this.singular = singular;
        this.plural = plural;
    }

    public String code() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean pooled() {
        return pooled;
    }

    /** The amount with its noun, such as "3 accounts" or "2.5 GiB of storage". */
    String describe(long amount) {
        if (amount == Amounts.UNLIMITED) {
            return "unlimited " + plural.replace("of ", "");
        }
        return quantity(amount) + " " + (amount == 1 && singular != null ? singular : plural);
    }

    /** The amount alone, such as "1,500" or "2.5 GiB". A size that two decimals do not give exactly is followed by its bytes. */
    public String quantity(long amount) {
        if (amount == Amounts.UNLIMITED) {
            return "an unlimited amount";
        }
        return singular == null ? ByteSizes.exact(amount) : String.format(Locale.ROOT, "%,d", amount);
    }
}
