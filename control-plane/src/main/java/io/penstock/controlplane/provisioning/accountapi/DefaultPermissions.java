package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.provisioning.credential.UserIds;
import io.penstock.controlplane.provisioning.credential.UserRepository;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.PermissionSet;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tells which users a change of an account's default permissions reaches. */
@ApplicationScoped
class DefaultPermissions {
    private final GroupRepository groups;
    private final UserRepository users;
    private final Accounts factory;
    private final UserIds userIds;

    DefaultPermissions(GroupRepository groups, UserRepository users, Accounts factory, UserIds userIds) {
        this.groups = groups;
        this.users = users;
        this.factory = factory;
        this.userIds = userIds;
    }

    /** Adds to the outcome of a change which users it reaches, or refuses it for their tags. Runs in its caller's transaction. */
    <T> Outcome<T> reach(String accountId, PermissionSet before, Outcome<T> outcome) {
        long reached = 0;
        List<String> warnings = new ArrayList<>();
        for (GroupEntity group : groups.list("accountId = ?1 order by name", accountId)) {
            if (factory.template(group).hasPermissions()) {
                warnings.add("The group " + group.name + " has permissions of its own; its users are not affected.");
            } else if (group.tenantHeld) {
                warnings.add("Users that you signed with the key of the group " + group.name + " are affected too"
                        + (group.unscoped ? ", unless their JWTs have permissions." : "."));
            } else {
                userIds.checkDefaults(group, before);
                reached += users.count("groupId = ?1 and deletedAt is null", group.id);
            }
        }
        if (reached > 0) {
            warnings.addFirst("The new permissions reach connected clients within seconds.");
        }
        return outcome.affecting(Map.of("users", reached)).warning(warnings.toArray(String[]::new));
    }
}
