package io.penstock.connectorapi;

import java.time.Instant;
import java.util.Map;

/**
 * The status of an assignment. From an earlier epoch the control plane takes only positions. Counters begin at zero in each epoch.
 *
 * @param cause null while nothing fails
 * @param reason text for the tenant, without secrets, or null
 * @param lag the messages still to copy, or null if unknown
 * @param positions replaces the saved positions, unless it is null or empty
 */
public record Report(
        String id,
        long epoch,
        ConnectorState state,
        Cause cause,
        String reason,
        Long lag,
        Instant lastSuccessAt,
        long copied,
        long skipped,
        long deadLettered,
        Map<String, String> positions) {
    public Report withState(ConnectorState state, Cause cause, String reason) {
        return new Report(
                id, epoch, state, cause, reason, lag, lastSuccessAt, copied, skipped, deadLettered, positions);
    }
}
