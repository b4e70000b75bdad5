package io.penstock.broker.route;

import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;

/**
 * Which subjects cross the routes of a node, in every account, the system's too. The rules are those of a user's
 * {@link Permissions}: an empty allow list allows everything, deny wins.
 *
 * @param imports subscriptions here of which other nodes are told
 * @param exports subscriptions of other nodes that count here
 */
public record RoutePermissions(SubjectPermission imports, SubjectPermission exports) {
    /** Everything crosses. */
    public static final RoutePermissions ALL = new RoutePermissions(SubjectPermission.ALL, SubjectPermission.ALL);

    /** Whether other nodes are told of a subscription to this pattern. */
    public boolean isImported(String pattern) {
        return imports.isUnlimited() || rules().canPublish(pattern);
    }

    /** Whether another node's subscription to this pattern gets anything. */
    public boolean isExported(String pattern) {
        return exports.isUnlimited() || rules().canSubscribe(pattern, null);
    }

    /** What is kept back from another node's wildcard that is exported as a whole; null when nothing is. */
    public DenyFilter keptBack(String pattern) {
        return exports.isUnlimited() ? null : rules().denyFilter(pattern, null);
    }

    private Permissions rules() {
        return new Permissions(imports, exports, null);
    }
}
