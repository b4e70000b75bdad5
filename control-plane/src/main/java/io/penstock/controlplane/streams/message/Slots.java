package io.penstock.controlplane.streams.message;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Bounds the long calls that run at a time in this process, for each organisation and in all. Thread-safe. */
@Singleton
public class Slots {
    /** A kind of long call. */
    public enum Kind {
        SEARCH("searches", 3, 12),
        EXPORT("exports", 1, 4),
        IMPORT("imports of messages", 1, 8),
        TAIL("live tails", 4, 24),
        REQUEST("requests", 4, 32),
        ACCOUNT_DATA("exports and imports of accounts", 2, 16),
        TRANSFER("uploads and downloads", 4, 32);

        private final String plural;
        private final int perOrganization;
        private final int inAll;

        Kind(String plural, int perOrganization, int inAll) {
            this.plural = plural;
            this.perOrganization = perOrganization;
            this.inAll = inAll;
        }
    }

    private final Map<Kind, Map<String, Integer>> taken = new EnumMap<>(Kind.class);

    /** Runs {@code work} in a slot; 429 when the organisation has none left, 503 when nobody has. */
    public <T> T in(Kind kind, String orgId, Supplier<T> work) {
        take(kind, orgId);
        try {
            return work.get();
        } finally {
            release(kind, orgId);
        }
    }

    public void run(Kind kind, String orgId, Runnable work) {
        in(kind, orgId, () -> {
            work.run();
            return null;
        });
    }

    private synchronized void take(Kind kind, String orgId) {
        Map<String, Integer> byOrganization = taken.computeIfAbsent(kind, _ -> new HashMap<>());
        if (byOrganization.getOrDefault(orgId, 0) >= kind.perOrganization) {
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "Your organisation has reached its limit of " + kind.plural + " at a time ("
                                    + kind.perOrganization + "). End one, or wait for it.")
                    .param("limit", kind.perOrganization)
                    .header("Retry-After", "1");
        }
        if (byOrganization.values().stream().mapToInt(Integer::intValue).sum() >= kind.inAll) {
            throw ProblemException.of(
                            ErrorCode.UNAVAILABLE,
                            "The service is busy with other " + kind.plural + ". Try again in a moment.")
                    .header("Retry-After", "2");
        }
        byOrganization.merge(orgId, 1, Integer::sum);
    }

    private synchronized void release(Kind kind, String orgId) {
        taken.get(kind).compute(orgId, (_, count) -> count == 1 ? null : count - 1);
    }
}
