package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Permission;
import java.util.List;

/**
 * A change that ends a finding.
 *
 * @param effect what it changes and removes, in sentences
 * @param body of the REST operation that makes the change
 */
public record Fix(String id, Action action, String label, String effect, List<Change> changes, ObjectNode body) {
    /** The operation that makes the change. */
    public enum Action {
        UPDATE_STREAM,
        CREATE_STREAM,
        UPDATE_CONSUMER,
        SET_UP_DEAD_LETTERS,
        PAUSE_CONSUMER,
        DELETE_CONSUMER,
        REVOKE_CREDENTIAL,
        ISSUE_CREDENTIAL,
        /** Changes only the advisor's own count. */
        RESTART_COUNT;

        boolean needsConfirmation() {
            return this == DELETE_CONSUMER || this == REVOKE_CREDENTIAL;
        }

        Permission permission(Target target) {
            return switch (this) {
                case UPDATE_STREAM ->
                    switch (target.type()) {
                        case KV_BUCKET -> Permission.KV_WRITE;
                        case OBJECT_BUCKET -> Permission.OBJECTS_WRITE;
                        default -> Permission.STREAMS_WRITE;
                    };
                case CREATE_STREAM -> Permission.STREAMS_WRITE;
                case UPDATE_CONSUMER, SET_UP_DEAD_LETTERS, PAUSE_CONSUMER, DELETE_CONSUMER ->
                    Permission.CONSUMERS_WRITE;
                case REVOKE_CREDENTIAL, ISSUE_CREDENTIAL, RESTART_COUNT -> Permission.CREDENTIALS_WRITE;
            };
        }
    }

    /** A setting before and after, as people read it. */
    @Schema(name = "FixChange")
    public record Change(String field, String from, String to) {}

    /** The byte limit that the fix proposes and a request may replace; null if there is none. */
    Long proposedMaxBytes() {
        return action == Action.UPDATE_STREAM && body.has("max_bytes")
                ? body.get("max_bytes").asLong()
                : null;
    }

    Fix withMaxBytes(long bytes) {
        String size = Figures.bytes(bytes);
        return new Fix(
                id,
                action,
                label.replace(Figures.bytes(proposedMaxBytes()), size),
                effect,
                changes.stream()
                        .map(one -> "max_bytes".equals(one.field()) ? new Change(one.field(), one.from(), size) : one)
                        .toList(),
                body.deepCopy().put("max_bytes", bytes));
    }

    static ObjectNode newBody() {
        return JsonNodeFactory.instance.objectNode();
    }
}
