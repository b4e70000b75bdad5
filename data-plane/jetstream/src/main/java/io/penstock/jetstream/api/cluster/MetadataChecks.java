package io.penstock.jetstream.api.cluster;

import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.api.catalog.StreamAdmission;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.AccountIndex;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;

/** Holds a request against the streams in the metadata. Each check throws a {@link JsException} to refuse. */
final class MetadataChecks {
    private MetadataChecks() {}

    static StreamAssignment existing(MetaState state, String account, String name) {
        StreamAssignment stream = state.stream(account, name);
        if (stream == null) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        return stream;
    }

    static void checkOverlap(MetaMachine machine, String account, StreamConfig config, ListRules lists) {
        StreamAdmission.checkOverlap(machine.overlapsAdded(account, config, lists != ListRules.KEPT));
    }

    /**
     * Checks a stream's subjects, and the account's limits.
     *
     * @param before its configuration so far, null for a new one
     */
    static void check(
            MetaMachine machine, HostedAccount account, StreamConfig config, StreamConfig before, ListRules lists) {
        checkOverlap(machine, account.name(), config, lists);
        StreamAdmission.checkLimits(account, config, before, tier -> {
            AccountIndex.Reserved others =
                    machine.state().accountStreams(account.name()).reserved(tier, config.name());
            return new Resources.Usage(0, 0, others.memory(), others.storage(), others.streams(), 0);
        });
    }
}
