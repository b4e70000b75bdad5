package io.penstock.broker.ratelimit;

import io.penstock.claims.RateLimits;

/** Counts one connection's messages against the rates of its account and user. Allocates nothing; not thread-safe. */
public final class PublishLimiter {
    private final Buckets account;
    private final Buckets user;
    private final Runnable onClose;
    private final Allowance messages;
    private final Allowance bytes;
    private final Allowance apiCalls;
    private final Allowance acks;

    private PublishKind lastKind = PublishKind.MESSAGE;
    private RateLimit cause;

    PublishLimiter(Buckets account, Buckets user, Runnable onClose) {
        this.account = account;
        this.user = user;
        this.onClose = onClose;
        this.messages = new Allowance(account.of(Rate.MESSAGES), user.of(Rate.MESSAGES));
        this.bytes = new Allowance(account.of(Rate.BYTES), user.of(Rate.BYTES));
        this.apiCalls = new Allowance(account.of(Rate.API_CALLS), user.of(Rate.API_CALLS));
        this.acks = new Allowance(account.of(Rate.ACKS), user.of(Rate.ACKS));
    }

    /**
     * Counts a message and returns the nanoseconds that it must wait before it is routed.
     *
     * @param now the same for all messages of one read
     */
    public long acquire(PublishKind kind, int size, long now) {
        lastKind = kind;
        if (kind == PublishKind.ACK) {
            return longer(0, acks, 1, now);
        }
        long wait = longer(longer(0, messages, 1, now), bytes, size, now);
        return kind == PublishKind.API_CALL ? longer(wait, apiCalls, 1, now) : wait;
    }

    private long longer(long soFar, Allowance allowance, long tokens, long now) {
        long wait = allowance.take(tokens, now);
        if (wait <= soFar) {
            return soFar;
        }
        cause = allowance.cause();
        return wait;
    }

    /** The limit behind the last wait. */
    public RateLimit cause() {
        return cause;
    }

    /** Takes back the last {@link #acquire}, whose message was not routed. */
    public void refund() {
        if (lastKind == PublishKind.ACK) {
            acks.refund();
            return;
        }
        messages.refund();
        bytes.refund();
        if (lastKind == PublishKind.API_CALL) {
            apiCalls.refund();
        }
    }

    /** Call once, when the connection ends or takes another limiter. */
    public void close() {
        onClose.run();
    }

    boolean uses(Buckets ofAccount, RateLimits userLimits) {
        return account == ofAccount && user.limits().equals(userLimits);
    }
}
