package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The users that edge sites log in as, in signing-key groups that admit only leaf connections. */
@ApplicationScoped
public class SiteUsers {
    private static final String GROUP = "edge-sites";
    private static final List<String> LEAF_TYPES = List.of("LEAFNODE");

    private final Users users;
    private final UserRepository rows;
    private final GroupRepository groups;
    private final Accounts accounts;
    private final Issuing issuing;
    private final Revoking revoking;

    SiteUsers(
            Users users,
            UserRepository rows,
            GroupRepository groups,
            Accounts accounts,
            Issuing issuing,
            Revoking revoking) {
        this.users = users;
        this.rows = rows;
        this.groups = groups;
        this.accounts = accounts;
        this.issuing = issuing;
        this.revoking = revoking;
    }

    /**
     * Creates a user whose JWTs last as long as any may, since nobody attends a site. In its caller's transaction.
     *
     * @param groupId null for the account's group of edge sites
     */
    public UserEntity create(Scope scope, String accountId, String name, String groupId) {
        GroupEntity group =
                groupId == null ? sharedGroup(scope, accountId) : groups.ofAccount(scope, accountId, groupId);
        if (!admitsOnlyLeaves(group)) {
            throw ProblemException.invalid(
                    "signing_key_group_id",
                    "connection_types",
                    "the group must allow only the connection type LEAFNODE");
        }
        String free = freeName(
                name, one -> rows.count("accountId = ?1 and name = ?2 and deletedAt is null", accountId, one) > 0);
        String life = Issuing.LONGEST.toHours() + "h";
        return users.create(scope, accountId, new Users.Settings(free, group.id, null, life, null, null), true);
    }

    private boolean admitsOnlyLeaves(GroupEntity group) {
        List<String> types = accounts.template(group).withDefaults().connectionTypes();
        return !types.isEmpty() && LEAF_TYPES.containsAll(types);
    }

    private GroupEntity sharedGroup(Scope scope, String accountId) {
        List<GroupEntity> all = groups.list("accountId = ?1 order by id", accountId);
        return all.stream()
                .filter(group -> !group.tenantHeld && group.name.matches(GROUP + "(-\\d+)?") && admitsOnlyLeaves(group))
                .findFirst()
                .orElseGet(() -> accounts.createGroup(
                        scope,
                        accountId,
                        accounts.nextGroupId(),
                        freeName(GROUP, name -> all.stream().anyMatch(group -> group.name.equals(name))),
                        "Edge sites: leaf connections only",
                        template(scope, all)));
    }

    /** A copy of the default group grants nothing that the caller could not issue already. */
    private ScopeTemplate template(Scope scope, List<GroupEntity> all) {
        Optional<ScopeTemplate> usual = all.stream()
                .filter(group -> !group.tenantHeld && group.name.equals(Accounts.DEFAULT_GROUP))
                .map(group -> accounts.template(group).withDefaults())
                .filter(one ->
                        one.connectionTypes().isEmpty() || one.connectionTypes().containsAll(LEAF_TYPES))
                .findFirst();
        if (usual.isEmpty()) {
            scope.require(Permission.SIGNING_KEYS_WRITE);
        }
        ScopeTemplate from = usual.orElseGet(ScopeTemplate::everything);
        return new ScopeTemplate(
                from.publish(),
                from.subscribe(),
                from.responses(),
                from.subscriptions(),
                from.payloadBytes(),
                from.dataBytes(),
                LEAF_TYPES,
                from.sourceCidrs(),
                false,
                from.presets(),
                from.connections());
    }

    static String freeName(String wanted, Predicate<String> taken) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> number == 1 ? wanted : wanted + "-" + number)
                .filter(taken.negate())
                .findFirst()
                .orElseThrow();
    }

    /** Refuses with 403 a token that is limited to other groups than the user's. */
    public void requireGroup(Scope scope, String userId) {
        scope.requireGroup(rows.get(scope, userId).groupId);
    }

    /** Revokes everything that was issued to the user, outside a transaction. Returns how many JWTs. */
    public int revoke(String accountId, String userId) {
        return revoking.revoke("edge_site.delete", accountId, issuing.openOf(userId), "edge site deleted");
    }

    /** Deletes the user after {@link #revoke}, in its caller's transaction. */
    public void delete(Scope scope, String userId, int revoked) {
        users.bury(scope, userId, revoked);
    }
}
