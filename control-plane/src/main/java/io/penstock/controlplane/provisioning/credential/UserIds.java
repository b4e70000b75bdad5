package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.IdTags;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;

/**
 * Keeps users' {@link IdTags} from reaching each other's subjects. A user from before 0.7.0 may have an id with capital letters, which
 * it keeps while nobody has that id in another case. The checks run in their caller's transaction.
 */
@ApplicationScoped
public class UserIds implements DueHandler {
    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final AccountViews accountViews;
    private final Accounts templates;
    private final GroupRepository groups;
    private final UserRepository users;
    private final IssuanceRepository issuances;
    private final Revoking revoking;

    UserIds(
            Tenancy tenancy,
            AccountRepository accounts,
            AccountViews accountViews,
            Accounts templates,
            GroupRepository groups,
            UserRepository users,
            IssuanceRepository issuances,
            Revoking revoking) {
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.accountViews = accountViews;
        this.templates = templates;
        this.groups = groups;
        this.users = users;
        this.issuances = issuances;
        this.revoking = revoking;
    }

    /** Refuses the tags that a user has gained, if they cannot be part of its subjects. */
    void checkNewTags(UserEntity user, List<String> before) {
        List<String> added = UserTags.read(user.tags).stream()
                .filter(tag -> !before.contains(tag))
                .toList();
        if (!added.isEmpty()) {
            idTags(groups.findById(user.groupId)).check("tags", user.name, added);
            refuse(collision(user, added));
        }
    }

    /** Refuses a credential that would hold another user's id. */
    void checkIssue(UserEntity user) {
        refuse(collision(user, withCapitals(user.tags)));
    }

    /** Refuses the group's changed template if it puts a tag into subjects that one of its users has in an unfit form. */
    void checkTemplate(GroupEntity group, ScopeTemplate before) {
        checkUsers("template", group, before.orPermissions(defaults(group)));
    }

    /** The same after the account's default permissions changed; {@code before} may be null. */
    public void checkDefaults(GroupEntity group, PermissionSet before) {
        checkUsers("default_permissions", group, templates.template(group).orPermissions(before));
    }

    private void checkUsers(String field, GroupEntity group, ScopeTemplate before) {
        IdTags added = idTags(group).addedTo(IdTags.of(before));
        if (added.isEmpty()) {
            return;
        }
        for (UserEntity user : users.list("groupId = ?1 and deletedAt is null and tags <> ''", group.id)) {
            added.check(field, user.name, UserTags.read(user.tags));
        }
    }

    private static void refuse(Optional<String> collision) {
        if (collision.isPresent()) {
            throw ProblemException.invalid(
                    "tags",
                    "conflict",
                    collision.get()
                            + ", so both would get the same subjects; give one of them another id in lower case");
        }
    }

    /** Describes one of these ids that another user of the account has in another case. */
    private Optional<String> collision(UserEntity user, List<String> tags) {
        IdTags own = tags.isEmpty() ? null : idTags(groups.findById(user.groupId));
        for (String tag : tags) {
            if (!own.isId(tag)) {
                continue;
            }
            // A lower-case id collides only with capitals, and an index lists the few users who have any.
            List<UserEntity> others = users.list(
                    "accountId = ?1 and id <> ?2 and deletedAt is null and locate(lower(?3), lower(tags)) > 0"
                            + (IdTags.losesCase(tag) ? "" : " and tags <> lower(tags)"),
                    user.accountId,
                    user.id,
                    tag);
            for (UserEntity other : others) {
                if (UserTags.read(other.tags).stream().anyMatch(one -> IdTags.collide(one, tag))
                        && idTags(groups.findById(other.groupId)).isId(tag)) {
                    return Optional.of("the tag " + tag + " differs only in case from one of user " + other.name);
                }
            }
        }
        return Optional.empty();
    }

    private static List<String> withCapitals(String tags) {
        return UserTags.read(tags).stream().filter(IdTags::losesCase).toList();
    }

    private IdTags idTags(GroupEntity group) {
        return IdTags.of(templates.template(group).orPermissions(defaults(group)));
    }

    private PermissionSet defaults(GroupEntity group) {
        return accountViews.defaultPermissions(accounts.findById(group.accountId));
    }

    @Override
    public String kind() {
        return "issuance.check_id";
    }

    /** Revokes a credential that holds another user's id. A migration queues this for each one whose tags have capital letters. */
    @Override
    public void run(DueTasks.Task task) {
        Optional<String> collision = tenancy.runAs(
                task.orgId(),
                _ -> issuances.findByIdOptional(task.ref()).flatMap(issuance -> {
                    UserEntity user = users.findById(issuance.userId);
                    return collision(user, withCapitals(issuance.tags == null ? user.tags : issuance.tags));
                }));
        if (collision.isPresent()) {
            revoking.revokeInBackground(
                    task, List.of(task.ref()), "system:upgrade", "its id differs only in case from another user's");
        }
    }
}
