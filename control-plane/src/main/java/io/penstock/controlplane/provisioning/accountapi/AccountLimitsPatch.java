package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.DefaultLimits;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import jakarta.annotation.Nullable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Limits to set; null leaves what is there. Tiers replace all tiers and `jetstream`, and the other way round. */
@Schema(
        input = true,
        description = "What is left out stays; null takes a limit back to that of a new account. -1 is "
                + "unlimited. Lower than what is in use: 409 limit_below_usage.")
public record AccountLimitsPatch(
        @Nullable Long connections,
        @Nullable Long leafNodes,
        @Nullable Long subscriptions,
        @Nullable @Doc("Bytes.") Long payloadBytes,
        @Nullable Long imports,
        @Nullable Long exports,

        @Nullable @Doc("Bytes in object storage; 0 allows none.")
        Long archiveBytes,

        @Nullable @Doc("Whether exports may have wildcards.")
        Boolean wildcardExports,

        @Nullable @Doc("Whether JWTs may be used without a key.")
        Boolean bearerTokensAllowed,

        @Nullable JetStream jetstream,

        @Nullable
        @Doc("Giving tiers sets `jetstream` to null, and the other way round. Given tiers replace all " + "tiers.")
        Map<String, JetStream> tiers) {

    private static final Set<String> TIERS = Set.of("R1", "R3", "R5");

    /** JetStream limits to set. */
    @Schema(
            name = "JetStreamLimitsPatch",
            input = true,
            description = "What is left out stays, or takes the default where nothing is set yet; null takes a "
                    + "limit back to that of a new account. -1 is unlimited.")
    public record JetStream(
            @Nullable @Doc("Bytes.") Long memoryBytes,
            @Nullable @Doc("Bytes.") Long storageBytes,

            @Nullable @Doc("-1 or from 1. A change to 0 is refused, because the broker reads 0 as no limit.")
            Long streams,

            @Nullable @Doc("-1 or from 1. A change to 0 is refused, because the broker reads 0 as no limit.")
            Long consumers,

            @Nullable @Doc("-1 or from 1. A change to 0 is refused, because the broker reads 0 as no limit.")
            Long maxAckPending,

            @Nullable @Doc("Bytes.") Long memoryMaxStreamBytes,
            @Nullable @Doc("Bytes.") Long storageMaxStreamBytes,
            @Nullable Boolean maxBytesRequired) {

        AccountLimits.JetStream onto(String at, AccountLimits.JetStream old) {
            refuseZero(at + "streams", streams, old.streams());
            refuseZero(at + "consumers", consumers, old.consumers());
            refuseZero(at + "max_ack_pending", maxAckPending, old.maxAckPending());
            return new AccountLimits.JetStream(
                    or(memoryBytes, old.memoryBytes()),
                    or(storageBytes, old.storageBytes()),
                    or(streams, old.streams()),
                    or(consumers, old.consumers()),
                    or(maxAckPending, old.maxAckPending()),
                    or(memoryMaxStreamBytes, old.memoryMaxStreamBytes()),
                    or(storageMaxStreamBytes, old.storageMaxStreamBytes()),
                    maxBytesRequired == null ? old.maxBytesRequired() : maxBytesRequired);
        }

        private void check(String at, List<InvalidParameter> wrong) {
            atLeastUnlimited(at + "memory_bytes", memoryBytes, wrong);
            atLeastUnlimited(at + "storage_bytes", storageBytes, wrong);
            atLeastUnlimited(at + "streams", streams, wrong);
            atLeastUnlimited(at + "consumers", consumers, wrong);
            atLeastUnlimited(at + "max_ack_pending", maxAckPending, wrong);
            atLeastUnlimited(at + "memory_max_stream_bytes", memoryMaxStreamBytes, wrong);
            atLeastUnlimited(at + "storage_max_stream_bytes", storageMaxStreamBytes, wrong);
        }
    }

    /** The limits with these set, and `defaults` where neither has a value. Fails with 422 when they do not fit together. */
    AccountLimits onto(AccountLimits old, DefaultLimits defaults) {
        check();
        AccountLimits.JetStream flat = old.jetstream();
        Map<String, AccountLimits.JetStream> perTier = old.tiers();
        if (jetstream != null) {
            flat = jetstream.onto(
                    "limits.jetstream.", flat == null ? defaults.account().jetstream() : flat);
            perTier = null;
        } else if (tiers != null) {
            Map<String, AccountLimits.JetStream> fresh = new TreeMap<>();
            tiers.forEach((tier, limits) -> fresh.put(
                    tier,
                    limits.onto(
                            "limits.tiers." + tier + ".",
                            old.tiers() == null || !old.tiers().containsKey(tier)
                                    ? defaults.tier(tiers.keySet())
                                    : old.tiers().get(tier))));
            flat = null;
            perTier = fresh;
        }
        return new AccountLimits(
                or(connections, old.connections()),
                or(leafNodes, old.leafNodes()),
                or(subscriptions, old.subscriptions()),
                or(payloadBytes, old.payloadBytes()),
                or(imports, old.imports()),
                or(exports, old.exports()),
                or(archiveBytes, old.archiveBytes()),
                wildcardExports == null ? old.wildcardExports() : wildcardExports,
                bearerTokensAllowed == null ? old.bearerTokensAllowed() : bearerTokensAllowed,
                flat,
                perTier);
    }

    private void check() {
        List<InvalidParameter> wrong = new ArrayList<>();
        atLeastUnlimited("limits.connections", connections, wrong);
        atLeastUnlimited("limits.leaf_nodes", leafNodes, wrong);
        atLeastUnlimited("limits.subscriptions", subscriptions, wrong);
        atLeastUnlimited("limits.payload_bytes", payloadBytes, wrong);
        atLeastUnlimited("limits.imports", imports, wrong);
        atLeastUnlimited("limits.exports", exports, wrong);
        atLeastUnlimited("limits.archive_bytes", archiveBytes, wrong);
        if (jetstream != null) {
            jetstream.check("limits.jetstream.", wrong);
        }
        if (jetstream != null && tiers != null) {
            wrong.add(body("limits.tiers", "exclusive", "give `jetstream` or `tiers`, not both"));
        }
        if (tiers != null && tiers.isEmpty()) {
            wrong.add(body("limits.tiers", "size", "give at least one of R1, R3 and R5"));
        }
        if (tiers != null) {
            tiers.forEach((tier, limits) -> {
                if (!TIERS.contains(tier) || limits == null) {
                    wrong.add(body("limits.tiers." + tier, "key", "tiers are R1, R3 and R5"));
                } else {
                    limits.check("limits.tiers." + tier + ".", wrong);
                }
            });
        }
        if (!wrong.isEmpty()) {
            throw ProblemException.invalid(ErrorCode.VALIDATION_FAILED, wrong);
        }
    }

    /** In a NATS JWT these limits read 0 as no limit. An account that has 0 already may keep it. */
    private static void refuseZero(String field, Long value, long old) {
        if (value != null && value == 0 && old != 0) {
            throw ProblemException.invalid(
                    field, "min", "-1 for unlimited, or a number from 1; the broker would read 0 as unlimited");
        }
    }

    private static void atLeastUnlimited(String field, Long value, List<InvalidParameter> wrong) {
        if (value != null && value < -1) {
            wrong.add(body(field, "min", "-1 for unlimited, or a number from 0"));
        }
    }

    private static InvalidParameter body(String field, String rule, String reason) {
        return new InvalidParameter(field, rule, reason, "body");
    }

    private static long or(Long given, long old) {
        return given == null ? old : given;
    }
}
