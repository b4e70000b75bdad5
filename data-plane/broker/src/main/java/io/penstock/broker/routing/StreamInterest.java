package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.StreamSubjects;

/**
 * Tells other nodes that a wildcard subscription is a stream's, since a route announces it like a client's. The stream's node
 * also announces the pattern behind a prefix, in a queue group that neither clients nor edge sites may join.
 */
final class StreamInterest {
    private static final String PREFIX = "$JS.STORES.";
    private static final String QUEUE = "_sys_penstock_stores=1";

    private StreamInterest() {}

    static Interest of(String account, String pattern) {
        return new Interest(account, PREFIX + pattern, QUEUE, null, null);
    }

    /** The subject that the announcements of all streams that take {@code subject} match. */
    static String subjectFor(String subject) {
        return PREFIX + subject;
    }

    static boolean is(SubscriptionEntry sub) {
        return QUEUE.equals(sub.queue()) && sub.pattern().startsWith(PREFIX);
    }

    /** The stream's pattern for an announcement, and its own pattern for any other subscription. */
    static String patternOf(SubscriptionEntry sub) {
        return is(sub) ? sub.pattern().substring(PREFIX.length()) : sub.pattern();
    }

    /** Whether the announcement says that this subscription of another node is a stream's. */
    static boolean names(SubscriptionEntry announcement, SubscriptionEntry sub) {
        return is(announcement)
                && patternOf(announcement).equals(sub.pattern())
                && announcement.target() instanceof SubscriptionTarget.Remote announcer
                && sub.target() instanceof SubscriptionTarget.Remote subscriber
                && announcer.server().equals(subscriber.server());
    }

    /**
     * Whether the catalog shows this subscription to be a stream's although its node may announce none, as one of 0.6.0 does
     * not. A region's release is unknown here, but its streams listen in a queue group that clients cannot join.
     */
    static boolean isUnannounced(SubscriptionEntry sub, String subject) {
        if (!(sub.target() instanceof SubscriptionTarget.Remote remote) || remote.leafCluster() != null) {
            return false;
        }
        boolean inStreamsGroup = sub.queue() != null && sub.queue().startsWith(DeliveryPlan.STREAM_PUBLISH_QUEUES);
        boolean olderNode = remote.server().kind() == ConnectionKind.ROUTER
                && !remote.server().takesBucketGets();
        StreamSubjects stream = inStreamsGroup || olderNode ? sub.account().streamFor(subject) : null;
        // The subjects of a stream with sources are given as ">".
        return stream != null
                && (stream.subjects().contains(sub.pattern())
                        || stream.subjects().contains(">"));
    }
}
