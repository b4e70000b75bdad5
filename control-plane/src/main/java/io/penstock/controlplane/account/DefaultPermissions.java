package io.penstock.controlplane.account;

import io.penstock.controlplane.credential.GroupEntity;
import io.penstock.controlplane.credential.GroupRepository;
import io.penstock.controlplane.credential.ScopeTemplate;
import io.penstock.controlplane.credential.UserRepository;
import io.penstock.controlplane.operation.Outcome;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Applies an account's default permissions. Every credential is signed by a group's scoped key, and the broker then reads only the
 * key's template, so the defaults are written into the template of each group that has no permissions of its own.
 */
@ApplicationScoped
class DefaultPermissions {
    private final GroupRepository groups;
    private final UserRepository users;
    private final Accounts factory;

    DefaultPermissions(GroupRepository groups, UserRepository users, Accounts factory) {
        this.groups = groups;
        this.users = users;
        this.factory = factory;
    }

    /** The template that the broker gets; `defaults` is null for an account without any. */
    static ScopeTemplate onto(ScopeTemplate own, PermissionSet defaults) {
        if (defaults == null || hasPermissions(own)) {
            return own;
        }
        return new ScopeTemplate(
                defaults.publish(),
                defaults.subscribe(),
                defaults.responses(),
                own.subscriptions(),
                own.payloadBytes(),
                own.dataBytes(),
                own.connectionTypes(),
                own.sourceCidrs(),
                own.bearer());
    }

    private static boolean hasPermissions(ScopeTemplate template) {
        ScopeTemplate own = template.withDefaults();
        ScopeTemplate open = ScopeTemplate.everything();
        return own.responses() != null
                || !own.publish().equals(open.publish())
                || !own.subscribe().equals(open.subscribe());
    }

    /** Adds to the outcome of a change which users it reaches. Runs in its caller's transaction. */
    <T> Outcome<T> reach(String accountId, Outcome<T> outcome) {
        long reached = 0;
        List<String> warnings = new ArrayList<>();
        for (GroupEntity group : groups.list("accountId = ?1 order by name", accountId)) {
            if (hasPermissions(factory.template(group))) {
                warnings.add("The group " + group.name + " has permissions of its own; its users are not affected.");
            } else {
                reached += users.count("groupId = ?1 and deletedAt is null", group.id);
            }
        }
        if (reached > 0) {
            warnings.addFirst(
                    "Clients of the affected users are disconnected and come back under the new permissions.");
        }
        return outcome.affecting(Map.of("users", reached)).warning(warnings.toArray(String[]::new));
    }
}
