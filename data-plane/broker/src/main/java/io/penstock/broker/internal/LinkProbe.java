package io.penstock.broker.internal;

/**
 * What the reply subject of a {@link WorkerLink}'s probe says.
 *
 * @param names the stream and the consumer, as tokens of a subject
 * @param mark the bytes that the leader has sent before the probe
 */
public record LinkProbe(String names, long link, long mark) {
    private static final String TOKEN = ".link-";

    /** Returns null for null, and for any other subject that answers no probe. */
    public static LinkProbe parse(String subject) {
        int token = subject == null || !subject.startsWith(WorkerLink.ANSWER_PREFIX) ? -1 : subject.lastIndexOf(TOKEN);
        int dash = token <= WorkerLink.ANSWER_PREFIX.length() ? -1 : subject.indexOf('-', token + TOKEN.length());
        try {
            return dash < 0
                    ? null
                    : new LinkProbe(
                            subject.substring(WorkerLink.ANSWER_PREFIX.length(), token),
                            Long.parseUnsignedLong(subject, token + TOKEN.length(), dash, 16),
                            Long.parseLong(subject, dash + 1, subject.length(), 10));
        } catch (NumberFormatException _) {
            return null;
        }
    }

    public String subject() {
        return WorkerLink.ANSWER_PREFIX + names + TOKEN + Long.toHexString(link) + "-" + mark;
    }

    public boolean isOfPush() {
        return link == WorkerLink.SUBSCRIBERS;
    }

    /** A later probe with the same scope covers this one. The pull consumers of a stream share a window. */
    public String scope() {
        return isOfPush() ? names : names.substring(0, names.indexOf('.') + 1);
    }
}
