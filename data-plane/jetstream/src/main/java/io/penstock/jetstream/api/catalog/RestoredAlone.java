package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.backup.RestoreEnd;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;

/** A node alone takes in a stream from a backup. */
public final class RestoredAlone implements RestoreTarget {
    private final StreamChanges changes;
    private final HostedAccount account;
    private final StreamConfig config;

    public RestoredAlone(JetStreamOptions options, StreamChanges changes, HostedAccount account, StreamConfig given) {
        this.changes = changes;
        this.account = account;
        this.config = changes.rules(account, given, false).check(given);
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
        if (account.stream(config.name()) != null) {
            throw JsError.STREAM_NAME_EXIST_RESTORE_FAILED.raise();
        }
        StreamChanges.checkOverlap(account, config.name(), config);
        changes.checkLimits(account, config, null);
        Resources.checkRestore(account, config, bytes);
    }

    @Override
    public void complete(StreamMachine stream, byte[] end, Outcome outcome) {
        GroupHost host = account.host();
        // One configuration changes at a time, so nobody takes the name between the check and the record.
        host.configure(() -> new RestoreEnd(this, outcome, host::configured, () -> {
                    host.engine(GroupHost.SOLO).arrived(stream);
                    host.configured();
                    outcome.done(
                            JetStreamJson.tree(Views.stream(account.stream(config.name()), true, false, null, null)));
                })
                .take(host, stream, end));
    }
}
