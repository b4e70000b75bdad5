package io.penstock.jetstream.config;

import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.StreamBirth;

/**
 * The subjects of a stream share, as the importing account sees them. The control plane imports {@code $SHARE.<share>.DELIVER.>}
 * unchanged, and maps {@code $JS.SHARE.<share>.API.CONSUMER.>} to {@code $JS.API.CONSUMER.SHARED.<stream>.<share>.>}. Pure.
 */
public final class ShareSubjects {
    private static final String PREFIX = "$SHARE.";
    private static final String DELIVER = ".DELIVER.";

    private ShareSubjects() {}

    /** What the exported requests of a stream's shares begin with. */
    public static String requestPrefix(String stream) {
        return "$JS.API.CONSUMER.SHARED." + stream + ".";
    }

    /** Whether an export with this description gives the stream away. One that names no birth goes by the name alone. */
    public static boolean covers(String description, StreamConfig stream, long created) {
        return StreamBirth.inDescription(description)
                .map(birth -> StreamBirth.matches(birth, stream.metadata(), created))
                .orElse(true);
    }

    /** Whether a consumer delivers to the account that its stream is shared with. */
    public static boolean isDelivery(String deliverSubject) {
        return shareEnd(deliverSubject) >= 0;
    }

    public static String deliverPrefix(String share) {
        return PREFIX + share + DELIVER;
    }

    public static String sharedFlowControlPrefix(String share) {
        return "$JS.SHARE." + share + ".API.CONSUMER.FC.";
    }

    /** What the flow-control reply subjects of a push consumer begin with. An importer can answer only within its share. */
    public static String flowControlPrefix(String deliverSubject) {
        int end = shareEnd(deliverSubject);
        return end >= 0 ? sharedFlowControlPrefix(deliverSubject.substring(PREFIX.length(), end)) : "$JS.FC.";
    }

    /** Where the share's token ends; -1 for a subject outside of shares. */
    private static int shareEnd(String deliverSubject) {
        int end = deliverSubject.startsWith(PREFIX) ? deliverSubject.indexOf('.', PREFIX.length()) : -1;
        return end >= 0 && deliverSubject.startsWith(DELIVER, end) ? end : -1;
    }
}
