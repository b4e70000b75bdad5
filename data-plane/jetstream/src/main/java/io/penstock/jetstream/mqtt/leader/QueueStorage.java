package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.DiscardPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Decides when a queue with discard old drops messages: above its size, and before it fills the account's storage. All
 * amounts are bytes of one replica. Owned by the loop.
 */
final class QueueStorage {
    /** The most that the queue leaves free for the account's streams. */
    private static final long MAX_HEADROOM_BYTES = 16 << 20;

    /** Once this much has been written during one check, publishes meet the account's limit again. */
    private static final long MAX_UNCHECKED_BYTES = 16 << 20;

    /** An eviction looks at every message, so an excess below this part of the queue waits for its time. */
    private static final int SLACK_PARTS = 32;

    /** That time, for each message that the last eviction looked at. */
    private static final long PAUSE_NANOS_PER_MESSAGE = 50_000;

    /** Only a count shows a new reservation. */
    private static final long RECOUNT_NANOS = 60_000_000_000L;

    private final StreamLeader stream;
    private final AccountContext account;
    private final BiConsumer<LongSupplier, Runnable> evict;

    /** Negative if the queue has no limit to stay within. */
    private long limit = -1;

    private boolean limitOfNode;

    /** What the other streams left of the limit at the last check. */
    private long free;

    private long usedAtCheck;
    private long recountAt;
    private long pauseEnd;
    private long unchecked;
    private boolean checking;

    /** @param evict is given the excess, and calls back once that is dropped */
    QueueStorage(StreamLeader stream, BiConsumer<LongSupplier, Runnable> evict) {
        this.stream = stream;
        this.account = stream.account();
        this.evict = evict;
        this.pauseEnd = stream.group().loop().steady();
    }

    /** Reads the account's limits and the queue's settings. */
    void configure() {
        JetStreamLimits limits = Resources.limits(account, config().numReplicas());
        recountAt = stream.group().loop().steady();
        if (limits == null
                || config().discard() != DiscardPolicy.OLD
                || account.restriction().blocksGrowth()) {
            limit = -1;
            return;
        }
        // In the service, other tenants can fill the node, and that must drop nothing here.
        limitOfNode = limits.storageBytes() < 0 && !account.limits().pooled();
        limit = limitOfNode
                ? stream.group().options().maxStorage()
                : Math.floorDiv(limits.storageBytes(), Resources.times(account, config()));
    }

    /** Whether a message may pass the account's limit, because others will be dropped for it. */
    boolean makesRoomFor(int bytes) {
        return limit > 0 && bytes <= allowed() && !refuses(bytes) && unchecked <= MAX_UNCHECKED_BYTES;
    }

    /** Whether a message would be dropped even from an empty queue, or messages arrive much faster than they are dropped. */
    boolean refuses(int bytes) {
        long size = config().maxBytes();
        return size > 0 && (bytes > size || (unchecked > Math.max(MAX_UNCHECKED_BYTES, size / 4) && aboveSize() > 0));
    }

    void written(int bytes) {
        unchecked += bytes;
        if (unchecked > Math.max(guaranteedBytes(), tolerance())) {
            check();
        }
        keepSize();
    }

    private void keepSize() {
        if (!checking && isDue(aboveSize(), Long.MAX_VALUE)) {
            evict(this::aboveSize);
        }
    }

    /** Whether the queue holds enough that it may have to drop messages. */
    boolean mayDrop() {
        return exceedsGuarantee() || aboveSize() > 0;
    }

    private boolean exceedsGuarantee() {
        return limit > 0 && store().bytes() > guaranteedBytes();
    }

    /** Checks the queue unless little has changed. */
    void poll() {
        if (exceedsGuarantee()
                && (isDue(aboveAllowed(), headroom() / 4)
                        || Math.abs(used() - usedAtCheck) > tolerance()
                        || stream.group().loop().steady() - recountAt >= 0)) {
            check();
        }
        keepSize();
    }

    private void check() {
        if (checking) {
            return;
        }
        unchecked = 0;
        if (exceedsGuarantee()) {
            checking = true;
            usedAtCheck = used();
            recountAt = stream.group().loop().steady() + RECOUNT_NANOS;
            countOthers(others -> {
                free = Math.max(0, limit - others);
                if (isDue(aboveAllowed(), headroom() / 4)) {
                    evict(this::aboveAllowed);
                } else {
                    checked();
                }
            });
        }
    }

    private void countOthers(LongConsumer result) {
        long own = store().bytes();
        long reported = usedAtCheck - own;
        if (limitOfNode) {
            result.accept(reported);
            return;
        }
        StreamConfig config = config();
        boolean pooled = account.limits().pooled();
        int times = Resources.times(account, config);
        account.quotas().count(QuotaKey.bytes(account.limits(), config), count -> {
            long others = count.used() / times - count.streams().getOrDefault(config.name(), own);
            if (limit <= 0) {
                checking = false;
                return;
            }
            // Reservations bind only in a pool. Reports alone can show a stream twice after a change of leader.
            result.accept(pooled ? others : Math.min(others, reported));
        });
    }

    private boolean isDue(long excess, long maxSlack) {
        return excess > 0
                && (excess > Math.min(maxSlack, store().bytes() / SLACK_PARTS)
                        || stream.group().loop().steady() - pauseEnd >= 0);
    }

    private void evict(LongSupplier excess) {
        checking = true;
        pauseEnd = stream.group().loop().steady() + store().state().messages() * PAUSE_NANOS_PER_MESSAGE;
        evict.accept(excess, this::checked);
    }

    private void checked() {
        checking = false;
        written(0);
    }

    /** Ignores a count that is under way. */
    void close() {
        limit = -1;
    }

    private long used() {
        account.loopContext().settle();
        return limitOfNode
                ? account.node().storedBytes(false)
                : Resources.used(account, config()) / Resources.times(account, config());
    }

    /** While the cluster has nodes of 0.6.0, applying a message keeps the size. */
    private long aboveSize() {
        StreamConfig config = config();
        return config.discard() == DiscardPolicy.OLD && config.maxBytes() > 0 ? store().bytes() - config.maxBytes() : 0;
    }

    private long aboveAllowed() {
        return limit > 0 ? store().bytes() - allowed() : 0;
    }

    private long allowed() {
        return Math.max(guaranteedBytes(), free - Math.min(headroom(), free / 2));
    }

    private long headroom() {
        return Math.min(limit / 16, MAX_HEADROOM_BYTES);
    }

    /** What the queue may hold even in a full account, so that connected subscribers still get their messages. */
    private long guaranteedBytes() {
        return headroom() / 16;
    }

    /** How much the account's usage may change between two checks. */
    private long tolerance() {
        return Math.max(0, free - allowed()) / 4;
    }

    private StreamConfig config() {
        return stream.machine().config();
    }

    private StreamStore store() {
        return stream.machine().store();
    }
}
