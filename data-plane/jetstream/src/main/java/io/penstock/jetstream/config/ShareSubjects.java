package io.penstock.jetstream.config;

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

    public static String deliverPrefix(String share) {
        return PREFIX + share + DELIVER;
    }

    public static String sharedFlowControlPrefix(String share) {
        return "$JS.SHARE." + share + ".API.CONSUMER.FC.";
    }

    /** What the flow-control reply subjects of a push consumer begin with. An importer can answer only within its share. */
    public static String flowControlPrefix(String deliverSubject) {
        int end = deliverSubject.startsWith(PREFIX) ? deliverSubject.indexOf('.', PREFIX.length()) : -1;
        return end >= 0 && deliverSubject.startsWith(DELIVER, end)
                ? sharedFlowControlPrefix(deliverSubject.substring(PREFIX.length(), end))
                : "$JS.FC.";
    }
}
