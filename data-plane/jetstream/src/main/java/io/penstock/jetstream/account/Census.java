package io.penstock.jetstream.account;

import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Knows an account's streams on all nodes, and counts what they use. Called on the loop. */
public interface Census {
    /** For a node that is in no cluster. */
    Census ALONE = new Census() {
        @Override
        public List<StreamConfig> configs(HostedAccount account) {
            return account.streams().stream().map(s -> s.machine().config()).toList();
        }

        @Override
        public void count(HostedAccount account, QuotaKey key, boolean reclaim, Consumer<Count> result) {
            Map<String, Long> streams = new HashMap<>();
            long used = 0;
            for (StreamLeader stream : account.streams()) {
                long amount = account.quotas().amount(key, stream.machine());
                streams.put(stream.name(), amount);
                used = QuotaKey.plus(used, key.count(stream.machine().config(), amount));
            }
            result.accept(new Count(used, 0, streams));
        }
    };

    List<StreamConfig> configs(HostedAccount account);

    /** @param reclaim whether the other nodes are to give up what they have set aside */
    void count(HostedAccount account, QuotaKey key, boolean reclaim, Consumer<Count> result);
}
