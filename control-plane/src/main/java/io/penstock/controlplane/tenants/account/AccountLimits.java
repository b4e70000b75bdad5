package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.tenants.plan.Limit;
import jakarta.annotation.Nullable;
import java.util.Map;

/**
 * What an account may use; -1 is unlimited. Sizes in bytes. JetStream has one limit for all streams (`jetstream`) or one for each number
 * of replicas (`tiers`, keys R1, R3, R5); the other one is null.
 */
@Schema(
        description = "-1 is unlimited. JetStream has either one limit for all streams (`jetstream`) or one for"
                + " each number of replicas (`tiers`).")
public record AccountLimits(
        long connections,
        long leafNodes,
        long subscriptions,
        @Doc("Bytes.") long payloadBytes,
        long imports,
        long exports,

        @Doc(value = "Bytes in object storage, counted once whatever the replicas; 0 allows none.", optional = true)
        long archiveBytes,

        @Doc("Whether exports may have wildcards.") Boolean wildcardExports,
        @Doc("Whether JWTs may be used without a key.") Boolean bearerTokensAllowed,
        @Nullable JetStream jetstream,

        @Nullable @Doc("Limits by replicas, keys R1, R3 and R5; then `jetstream` is null.")
        Map<String, JetStream> tiers) {

    public AccountLimits {
        wildcardExports = wildcardExports == null || wildcardExports;
        bearerTokensAllowed = bearerTokensAllowed != null && bearerTokensAllowed;
    }

    /** Streams and consumers. */
    @Schema(name = "JetStreamLimits", description = "-1 is unlimited.")
    public record JetStream(
            @Doc("Bytes.") long memoryBytes,
            @Doc("Bytes.") long storageBytes,
            long streams,
            long consumers,
            long maxAckPending,
            @Doc("Bytes.") long memoryMaxStreamBytes,
            @Doc("Bytes.") long storageMaxStreamBytes,
            boolean maxBytesRequired) {

        static JetStream initial() {
            return new JetStream(256L << 20, 10L << 30, 100, 1_000, 20_000, -1, -1, false);
        }
    }

    /** The JSON that the account's row and account-service take. Both get the archive limit separately. */
    public ObjectNode withoutArchive(ObjectMapper json) {
        return json.<ObjectNode>valueToTree(this).without(Limit.ARCHIVE_BYTES.code());
    }

    public AccountLimits withBearerTokens() {
        return new AccountLimits(
                connections,
                leafNodes,
                subscriptions,
                payloadBytes,
                imports,
                exports,
                archiveBytes,
                wildcardExports,
                true,
                jetstream,
                tiers);
    }

    /** What a new account gets. Its archive depends on the plan: see {@link DefaultLimits}. */
    public static AccountLimits initial() {
        return new AccountLimits(100, 4, 10_000, 1_048_576, 20, 20, 0, true, false, JetStream.initial(), null);
    }
}
