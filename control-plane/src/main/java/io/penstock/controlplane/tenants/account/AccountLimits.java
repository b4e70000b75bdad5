package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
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

    /** What a new account gets. */
    public static AccountLimits initial() {
        return new AccountLimits(100, 4, 10_000, 1_048_576, 20, 20, true, false, JetStream.initial(), null);
    }
}
