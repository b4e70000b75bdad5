package io.penstock.controlplane.clients.billing;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.core.HttpHeaders;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the threads that wait for billing. Calls are counted by organisation, and other calls by the first segment of their path, so
 * tenants cannot crowd out staff, webhooks or the entitlement feed. Nothing queues: a call over a bound is refused. Thread-safe.
 */
final class CallLimits {
    static final int MAX_CALLS_PER_GROUP = 12;
    static final int MAX_TENANT_CALLS = 72;

    private static final String TENANTS = "/orgs/";

    private final Map<String, Integer> running = new HashMap<>();
    private int tenantCalls;

    /** Counts a call until {@link #leave}, or refuses it. */
    synchronized void enter(String path) {
        String group = group(path);
        if (running.getOrDefault(group, 0) >= MAX_CALLS_PER_GROUP) {
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "At most " + MAX_CALLS_PER_GROUP + " billing calls run at a time. Wait 1 s.")
                    .header(HttpHeaders.RETRY_AFTER, "1");
        }
        if (path.startsWith(TENANTS)) {
            if (tenantCalls >= MAX_TENANT_CALLS) {
                throw Billing.away();
            }
            tenantCalls++;
        }
        running.merge(group, 1, Integer::sum);
    }

    synchronized void leave(String path) {
        running.computeIfPresent(group(path), (group, count) -> count == 1 ? null : count - 1);
        if (path.startsWith(TENANTS)) {
            tenantCalls--;
        }
    }

    private static String group(String path) {
        int end = path.indexOf('/', path.startsWith(TENANTS) ? TENANTS.length() : 1);
        return end < 0 ? path : path.substring(0, end);
    }
}
