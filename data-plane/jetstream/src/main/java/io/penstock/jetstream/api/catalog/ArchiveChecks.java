package io.penstock.jetstream.api.catalog;

import io.penstock.jetstream.host.HostedAccount;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Objects;
import java.util.stream.Stream;

/** Refuses archive settings that cannot be read, or that the stream, its account or the cluster cannot have. */
final class ArchiveChecks {
    private ArchiveChecks() {}

    /** @param before the stream's configuration so far, null for a new one */
    static void check(HostedAccount account, StreamConfig config, StreamConfig before) {
        if (before != null && keepsIgnoredValues(config, before)) {
            return;
        }
        ArchivePolicy policy;
        try {
            policy = ArchivePolicy.parse(config.metadata());
        } catch (IllegalArgumentException e) {
            throw JsError.STREAM_INVALID_CONFIG.raise("stream metadata " + e.getMessage());
        }
        if (!policy.enabled()) {
            return;
        }
        String obstacle = ArchivePolicy.obstacle(config);
        if (obstacle != null) {
            throw refusal(policy, "can not be used with " + obstacle);
        }
        // A stream that archives already must stay editable after its account has lost the right.
        if (before == null || !ArchivePolicy.of(before).enabled()) {
            checkAvailable(account, policy);
        }
    }

    /** Earlier releases stored any metadata, and such streams must stay editable. */
    private static boolean keepsIgnoredValues(StreamConfig config, StreamConfig before) {
        return !ArchivePolicy.of(before).enabled()
                && !ArchivePolicy.of(config).enabled()
                && Stream.of(ArchivePolicy.AFTER_KEY, ArchivePolicy.LOCAL_BYTES_KEY)
                        .allMatch(key -> Objects.equals(
                                config.metadata().get(key), before.metadata().get(key)));
    }

    private static void checkAvailable(HostedAccount account, ArchivePolicy policy) {
        if (account.host().options().archive() == null) {
            throw refusal(policy, "needs an object store, and the operator has not configured jetstream.archive");
        }
        if (account.limits() != null && account.limits().archiveBytes() == 0) {
            throw refusal(
                    policy,
                    "needs archive storage, and the account's archive_bytes limit is 0; raise it in the console,"
                            + " on a plan that has an archive");
        }
    }

    private static JsException refusal(ArchivePolicy policy, String reason) {
        String key = policy.after() != null ? ArchivePolicy.AFTER_KEY : ArchivePolicy.LOCAL_BYTES_KEY;
        return JsError.STREAM_INVALID_CONFIG.raise("stream metadata " + key + " " + reason);
    }
}
