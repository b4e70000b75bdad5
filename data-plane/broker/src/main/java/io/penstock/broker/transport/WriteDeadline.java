package io.penstock.broker.transport;

/** Judges a socket that does not take what waits for it. Pure; owned by the connection's loop. */
final class WriteDeadline {
    /** How the other side does. */
    enum Verdict {
        /** It took what it had to, or still has time. */
        IN_TIME,
        /** It took some of what waited one deadline ago, but not all. */
        SLOW,
        /** It took nothing for a whole deadline. */
        STUCK
    }

    private long since;
    private long sentThen;
    private long mustSend;

    /**
     * The time begins.
     *
     * @param sent bytes that the socket has taken since it was opened
     * @param passed bytes that it was given: so many must be sent by the deadline
     */
    void mark(long now, long sent, long passed) {
        since = now;
        sentThen = sent;
        mustSend = passed;
    }

    /** The verdict at this moment; the time begins anew when the mark was reached or missed. */
    Verdict judge(long now, long sent, long passed, long deadlineNanos) {
        boolean reached = sent >= mustSend;
        if (!reached && now - since <= deadlineNanos) {
            return Verdict.IN_TIME;
        }
        Verdict verdict = reached ? Verdict.IN_TIME : sent > sentThen ? Verdict.SLOW : Verdict.STUCK;
        mark(now, sent, passed);
        return verdict;
    }
}
