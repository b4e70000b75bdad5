package io.penstock.jetstream.account;

import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.QuotaKey;
import java.util.function.Consumer;

/** Counts what an account uses of a pooled limit, on all loops and nodes. */
public interface Census {
    /**
     * Called on the asker's loop, where the result arrives too.
     *
     * @param reclaim whether the other loops and nodes are to give up what they have set aside
     */
    void count(String account, LoopContext asker, QuotaKey key, boolean reclaim, Consumer<Count> result);
}
