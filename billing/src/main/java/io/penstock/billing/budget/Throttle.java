package io.penstock.billing.budget;

/**
 * The rates to which a spent budget slows each account down on each node. API calls and connects cost nothing and keep their rates.
 *
 * @param projectId null for the whole organisation
 */
public record Throttle(String projectId, long messagesPerSecond, long bytesPerSecond) {
    static final long MESSAGES_PER_SECOND = 100;
    static final long KIB_PER_SECOND = 100;

    public static Throttle of(String projectId) {
        return new Throttle(projectId, MESSAGES_PER_SECOND, KIB_PER_SECOND << 10);
    }
}
