package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.DeviceRecord;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.time.Duration;
import java.util.List;

/** Gives a device's changed topics to account-service, which applies them to the passwords that are already issued. */
@ApplicationScoped
public class TopicChanges implements DueHandler {
    private static final String KIND = "device.topics";

    /** The background sends a change that its request has not sent within this time. */
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final Tenancy tenancy;
    private final UserRepository users;
    private final IssuanceRepository issuances;
    private final DeviceGroups groups;
    private final AccountService accountService;
    private final FirstSync firstSync;
    private final DueTasks due;
    private final Ids ids;
    private final Clock clock;

    TopicChanges(
            Tenancy tenancy,
            UserRepository users,
            IssuanceRepository issuances,
            DeviceGroups groups,
            AccountService accountService,
            FirstSync firstSync,
            DueTasks due,
            Ids ids,
            Clock clock) {
        this.tenancy = tenancy;
        this.users = users;
        this.issuances = issuances;
        this.groups = groups;
        this.accountService = accountService;
        this.firstSync = firstSync;
        this.due = due;
        this.ids = ids;
        this.clock = clock;
    }

    /** Call it in the transaction that changed the user's tags. It does nothing for a user that is not a device. */
    void note(Scope scope, UserEntity user) {
        if (!groups.ids(user.accountId).contains(user.groupId)) {
            return;
        }
        List<String> current = UserTags.read(user.tags);
        for (IssuanceEntity issuance : issuances.open(user.id)) {
            if (issuance.tags != null) {
                issuance.tags = String.join("\n", DeviceRecord.withTopics(UserTags.read(issuance.tags), current));
            }
        }
        due.add(scope, KIND, user.id, user.accountId, clock.instant().plus(DELAY));
    }

    /** Sends the user's topics if it is a device. Call it outside a transaction. */
    void send(AccountService.Reason why, String orgId, String userId) {
        UserEntity user = tenancy.runAs(
                orgId,
                _ -> users.findByIdOptional(userId)
                        .filter(row -> row.deletedAt == null
                                && groups.ids(row.accountId).contains(row.groupId))
                        .orElse(null));
        if (user == null) {
            return;
        }
        firstSync.await(user.accountId);
        accountService.putDeviceTopics(
                why, user.accountId, userId, new AccountService.DeviceTopics(UserTags.read(user.tags), user.version));
        tenancy.runAs(orgId, _ -> {
            // A change that came meanwhile keeps its task.
            if (users.findById(userId, LockModeType.PESSIMISTIC_WRITE).version == user.version) {
                due.remove(KIND, userId);
            }
            return null;
        });
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void run(DueTasks.Task task) {
        send(new AccountService.Reason("system:devices", KIND, ids.next("req")), task.orgId(), task.ref());
    }
}
