package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.backup.RestoreEnd;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;

/** A node alone takes in a stream from a backup. */
final class RestoredAlone implements RestoreTarget {
    private final StandaloneLimits limits;
    private final ChangeQueue queue;
    private final HostedAccount account;
    private final StreamConfig config;
    private final ListRules lists;

    RestoredAlone(
            StandaloneLimits limits, ChangeQueue queue, HostedAccount account, StreamConfig config, ListRules lists) {
        this.limits = limits;
        this.queue = queue;
        this.account = account;
        this.config = config;
        this.lists = lists;
        if (config.numReplicas() > 1) {
            throw JsError.STREAM_REPLICAS_NOT_SUPPORTED.raise();
        }
    }

    @Override
    public StreamConfig config() {
        return config;
    }

    @Override
    public void check(long bytes) {
        if (account.context().shared().directory().get(config.name()) != null) {
            throw JsError.STREAM_NAME_EXIST_RESTORE_FAILED.raise();
        }
        StandaloneLimits.checkNotOffline(account, config.name());
        StandaloneLimits.checkOverlap(account, config, lists);
        limits.checkLimits(account, config, null);
        Resources.checkRestore(account.context(), config, bytes);
    }

    @Override
    public void complete(Restored restored, Outcome outcome) {
        // The account's streams change one at a time, so nobody takes the name between the check and the record.
        RestoreEnd end = new RestoreEnd(this, outcome, () -> queue.done(account), () -> show(restored, outcome));
        queue.add(account, () -> end.take(account.host().context(), restored));
    }

    private void show(Restored restored, Outcome outcome) {
        GroupHost host =
                account.host().hosts().byIndex(restored.group().loopContext().index());
        host.execute(() -> {
            host.group(restored.group().name()).arrived(restored.stream());
            StreamLeader stream = host.account(account.name()).stream(config.name());
            ObjectNode info = stream == null ? null : JetStreamJson.tree(Views.stream(stream, true, false, null, null));
            account.host().execute(() -> {
                queue.done(account);
                if (info == null) {
                    outcome.unknown(new IllegalStateException("JetStream has stopped"));
                } else {
                    outcome.done(info);
                }
            });
        });
    }
}
