package io.penstock.broker.ratelimit;

/**
 * One connection's access to the account's and the user's bucket of one rate. A busy connection reserves ahead, up to
 * a millisecond of the rate, so that it seldom touches the shared buckets. Not thread-safe.
 */
final class Allowance {
    private static final int RESERVATIONS_PER_SECOND = 1000;

    /** Either may be null. */
    private final TokenBucket account;

    private final TokenBucket user;
    private final long mostAhead;

    /** Tokens reserved and not yet used. */
    private long credit;

    private long turn;
    private long usedInTurn;
    private boolean waited;
    private long lastReserved;
    private RateLimit cause;

    Allowance(TokenBucket account, TokenBucket user) {
        this.account = account;
        this.user = user;
        this.mostAhead = Math.min(perSecond(account), perSecond(user)) / RESERVATIONS_PER_SECOND;
        // An unlimited rate never runs out of credit.
        this.credit = account == null && user == null ? Long.MAX_VALUE : 0;
    }

    private static long perSecond(TokenBucket bucket) {
        return bucket == null ? Long.MAX_VALUE : bucket.limit().perSecond();
    }

    /** Uses tokens and returns the nanoseconds to wait for them. */
    long take(long tokens, long now) {
        if (now != turn) {
            // A turn that ended in a wait goes on, so that waiting connections all reach the same reservation size.
            usedInTurn = waited ? usedInTurn : 0;
            turn = now;
        }
        waited = false;
        // Reserving no more than this turn has used keeps many quiet connections from hoarding tokens.
        long ahead = Math.min(usedInTurn, mostAhead);
        usedInTurn += tokens;
        if (credit >= tokens) {
            credit -= tokens;
            lastReserved = 0;
            return 0;
        }
        lastReserved = tokens - credit + ahead;
        credit = ahead;
        long accountWait = account == null ? 0 : account.reserve(lastReserved, now);
        long userWait = user == null ? 0 : user.reserve(lastReserved, now);
        if (accountWait > 0 || userWait > 0) {
            waited = true;
            cause = userWait > accountWait ? user.limit() : account.limit();
        }
        return Math.max(accountWait, userWait);
    }

    /** The limit behind the last wait. */
    RateLimit cause() {
        return cause;
    }

    /** Takes back what the last {@link #take} reserved. */
    void refund() {
        if (lastReserved == 0) {
            return;
        }
        if (account != null) {
            account.refund(lastReserved);
        }
        if (user != null) {
            user.refund(lastReserved);
        }
        lastReserved = 0;
        credit = 0;
    }
}
