package io.penstock.broker.internal;

import io.penstock.protocol.text.BoundStreams;
import java.util.Map;

/**
 * What an account may use of JetStream; -1 is unlimited, 0 bytes forbids that storage.
 *
 * @param tiers limits by tier name ({@code R1}, {@code R3}); empty when the account has one set for all
 * @param defaultReplicas replicas of a stream in a cluster whose creator names no number, 1 to 5
 * @param minReplicas replicas a new stream in a cluster has at least, unless its metadata exempts it, 1 to 5
 * @param managed whether the account has a signing key for the control plane
 * @param pooled whether bytes, reservations and consumers count as one sum over all streams and nodes
 * @param restriction what the operator forbids the account
 * @param regions where the account may store
 * @param archiveBytes the most that all streams may have in object storage, whatever their tier and replicas
 * @param freePlan whether the account pays nothing, so that its reservations do not count against the nodes
 * @param bound the streams that take no message before they have their schemas
 */
public record JetStreamLimits(
        long memoryBytes,
        long storageBytes,
        long streams,
        long consumers,
        long maxAckPending,
        long memoryMaxStreamBytes,
        long storageMaxStreamBytes,
        boolean maxBytesRequired,
        Map<String, JetStreamLimits> tiers,
        int defaultReplicas,
        int minReplicas,
        boolean managed,
        boolean pooled,
        Restriction restriction,
        OpenRegions regions,
        long archiveBytes,
        boolean freePlan,
        BoundStreams bound) {

    /** Without a minimum of replicas, and not managed. */
    public JetStreamLimits(
            long memoryBytes,
            long storageBytes,
            long streams,
            long consumers,
            long maxAckPending,
            long memoryMaxStreamBytes,
            long storageMaxStreamBytes,
            boolean maxBytesRequired,
            Map<String, JetStreamLimits> tiers,
            int defaultReplicas) {
        this(
                memoryBytes,
                storageBytes,
                streams,
                consumers,
                maxAckPending,
                memoryMaxStreamBytes,
                storageMaxStreamBytes,
                maxBytesRequired,
                tiers,
                defaultReplicas,
                1,
                false,
                false,
                Restriction.NONE,
                OpenRegions.ALL,
                -1,
                false,
                BoundStreams.NONE);
    }

    /** With one replica by default. */
    public JetStreamLimits(
            long memoryBytes,
            long storageBytes,
            long streams,
            long consumers,
            long maxAckPending,
            long memoryMaxStreamBytes,
            long storageMaxStreamBytes,
            boolean maxBytesRequired,
            Map<String, JetStreamLimits> tiers) {
        this(
                memoryBytes,
                storageBytes,
                streams,
                consumers,
                maxAckPending,
                memoryMaxStreamBytes,
                storageMaxStreamBytes,
                maxBytesRequired,
                tiers,
                1);
    }

    /** Whether the service sets these limits. Their counts then bind what is used, whatever a client declares. */
    public boolean bindsUse() {
        return managed || pooled;
    }

    /** Whether a stream may get more replicas than nats-server would give it. */
    public boolean raisesReplicas() {
        return minReplicas > 1 || defaultReplicas > 1;
    }

    /** These limits with the settings that the control plane gives an account. */
    public JetStreamLimits withPolicy(int newMinReplicas, boolean newManaged) {
        return with(newMinReplicas, newManaged, pooled, restriction, regions, archiveBytes, freePlan, bound);
    }

    /** These limits with the settings that follow from a tenant's plan. */
    public JetStreamLimits withPlan(boolean newPooled, Restriction newRestriction) {
        return with(minReplicas, managed, newPooled, newRestriction, regions, archiveBytes, freePlan, bound);
    }

    public JetStreamLimits withRegions(OpenRegions newRegions) {
        return with(minReplicas, managed, pooled, restriction, newRegions, archiveBytes, freePlan, bound);
    }

    public JetStreamLimits withArchive(long newArchiveBytes) {
        return with(minReplicas, managed, pooled, restriction, regions, newArchiveBytes, freePlan, bound);
    }

    public JetStreamLimits withFreePlan(boolean newFreePlan) {
        return with(minReplicas, managed, pooled, restriction, regions, archiveBytes, newFreePlan, bound);
    }

    public JetStreamLimits withBound(BoundStreams newBound) {
        return with(minReplicas, managed, pooled, restriction, regions, archiveBytes, freePlan, newBound);
    }

    private JetStreamLimits with(
            int newMinReplicas,
            boolean newManaged,
            boolean newPooled,
            Restriction newRestriction,
            OpenRegions newRegions,
            long newArchiveBytes,
            boolean newFreePlan,
            BoundStreams newBound) {
        return new JetStreamLimits(
                memoryBytes,
                storageBytes,
                streams,
                consumers,
                maxAckPending,
                memoryMaxStreamBytes,
                storageMaxStreamBytes,
                maxBytesRequired,
                tiers,
                defaultReplicas,
                newMinReplicas,
                newManaged,
                newPooled,
                newRestriction,
                newRegions,
                newArchiveBytes,
                newFreePlan,
                newBound);
    }
}
