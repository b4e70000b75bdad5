package io.penstock.jetstream.api.cluster;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.jetstream.host.ApiCall;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The recent requests that this node heard and neither ran nor answered. The oldest give way at a bound. Owned by the
 * control loop.
 */
final class SkippedRequests {
    static final int MAX_ACCOUNT_BYTES = 1 << 20;
    static final int MAX_NODE_BYTES = 8 << 20;
    static final long NO_BUCKET = -1;

    private static final int REQUEST_OVERHEAD_BYTES = 768;
    private static final int PATTERN_OVERHEAD_BYTES = 48;
    private static final long FNV_PRIME = 0x100000001b3L;

    static final class Entry {
        final ApiCall call;
        final long fingerprint;
        private final long bytes;

        /** The generation of the bucket if it is the purge of one upload's chunks, else {@link #NO_BUCKET}. */
        final long bucket;

        /** Whether this node is asking the others about it, and may be about to run it. */
        boolean claimed;

        private Entry(ApiCall call, long bucket) {
            this.call = call;
            this.fingerprint = fingerprint(call);
            this.bytes = bytes(call);
            this.bucket = bucket;
        }
    }

    private static final class OfAccount {
        final LinkedHashMap<Long, Entry> entries = new LinkedHashMap<>();
        long bytes;
    }

    private final Map<String, OfAccount> accounts = new ConcurrentHashMap<>();
    private final LinkedHashSet<Entry> all = new LinkedHashSet<>();
    private long bytes;

    void add(ApiCall call, long bucket) {
        Entry entry = new Entry(call, bucket);
        remove(get(call.account().name(), entry.fingerprint));
        if (entry.bytes > MAX_ACCOUNT_BYTES) {
            return;
        }
        OfAccount account = accounts.computeIfAbsent(call.account().name(), _ -> new OfAccount());
        account.entries.put(entry.fingerprint, entry);
        all.add(entry);
        account.bytes += entry.bytes;
        bytes += entry.bytes;
        while (account.bytes > MAX_ACCOUNT_BYTES) {
            remove(account.entries.firstEntry().getValue());
        }
        while (bytes > MAX_NODE_BYTES) {
            remove(all.getFirst());
        }
    }

    /** Returns whether the entry, which may be null, was still there. */
    boolean remove(Entry entry) {
        if (!all.remove(entry)) {
            return false;
        }
        String name = entry.call.account().name();
        OfAccount account = accounts.get(name);
        account.entries.remove(entry.fingerprint);
        account.bytes -= entry.bytes;
        bytes -= entry.bytes;
        if (account.entries.isEmpty()) {
            accounts.remove(name);
        }
        return true;
    }

    /** Removes the entries that were heard before the first time, but purges of chunks only before the second. */
    void removeHeardBefore(long steady, long ofPurges) {
        all.stream()
                .takeWhile(entry -> entry.call.heard() < steady)
                .filter(entry -> entry.bucket == NO_BUCKET || entry.call.heard() < ofPurges)
                .toList()
                .forEach(this::remove);
    }

    /** Null when there is no such request. */
    Entry get(String account, long fingerprint) {
        OfAccount found = accounts.get(account);
        return found == null ? null : found.entries.get(fingerprint);
    }

    Collection<Entry> of(String account) {
        OfAccount found = accounts.get(account);
        return found == null ? List.of() : found.entries.values();
    }

    /** The accounts that have entries. Any thread. */
    Set<String> accounts() {
        return accounts.keySet();
    }

    /** Identifies a request within its account. Nodes compare it, so it cannot change between releases. */
    static long fingerprint(ApiCall call) {
        return hash(hash(Arrays.hashCode(call.body()), call.subject()), call.reply());
    }

    private static long hash(long seed, String text) {
        long hash = seed * FNV_PRIME;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * FNV_PRIME;
        }
        return hash;
    }

    private static long bytes(ApiCall call) {
        long own = lengths(call.subject(), call.reply()) + call.headers().length + call.body().length;
        return REQUEST_OVERHEAD_BYTES + own + (call.origin() == null ? 0 : bytes(call.origin()));
    }

    private static long bytes(MessageOrigin from) {
        return lengths(from.user(), from.name(), from.language(), from.version(), from.jwt(), from.nameTag())
                + bytes(from.rights().allow())
                + bytes(from.rights().deny())
                + bytes(from.subscribeRights().allow())
                + bytes(from.subscribeRights().deny());
    }

    private static long bytes(List<String> patterns) {
        return (long) patterns.size() * PATTERN_OVERHEAD_BYTES + lengths(patterns.toArray(String[]::new));
    }

    private static long lengths(String... texts) {
        long sum = 0;
        for (String text : texts) {
            sum += text == null ? 0 : text.length();
        }
        return sum;
    }
}
