package io.penstock.accountservice.account;

import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.Groups;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** What falls due by itself: keys whose time is up, revocations nobody needs any more. */
@ApplicationScoped
public class Housekeeping {
    private static final long PRUNE_INTERVAL_SECONDS = 600;
    /** After a start, each run checks so many accounts, so that keys are retired on time meanwhile. */
    private static final int CHECKED_PER_RUN = 100;

    private final Accounts accounts;
    private final Groups groups;
    private final GroupService groupService;
    private final RevocationService revocationService;
    private final OpenRegions regions;
    private final Clock clock;
    // Owned by the reconciler's thread.
    private Instant nextPruning = Instant.MIN;
    // Owned by the reconciler's thread.
    private boolean managementGroupsChecked;
    private String checkedUpTo = "";

    Housekeeping(
            Accounts accounts,
            Groups groups,
            GroupService groupService,
            RevocationService revocationService,
            OpenRegions regions,
            Clock clock) {
        this.accounts = accounts;
        this.groups = groups;
        this.groupService = groupService;
        this.revocationService = revocationService;
        this.regions = regions;
        this.clock = clock;
    }

    /** Does what is due and returns the ids of accounts whose claims changed by it. */
    public List<String> run() {
        Instant now = clock.instant();
        List<String> changed = new ArrayList<>();
        List<String> due = Transaction.call(() -> groups.accountsWithKeysToRetire(now));
        for (String accountId : due) {
            if (groupService.removeRetired(accountId)) {
                changed.add(accountId);
            }
        }
        if (!managementGroupsChecked) {
            List<AccountEntity> page = Transaction.call(() -> accounts.liveAfter(checkedUpTo, CHECKED_PER_RUN));
            for (AccountEntity account : page) {
                checkedUpTo = account.accountId;
                if (groupService.refreshManagementGroup(account.accountId) || regions.refresh(account.accountId)) {
                    changed.add(account.accountId);
                }
            }
            managementGroupsChecked = page.size() < CHECKED_PER_RUN;
        }
        if (!now.isBefore(nextPruning)) {
            nextPruning = now.plusSeconds(PRUNE_INTERVAL_SECONDS);
            for (String accountId : Transaction.call(accounts::idsWithRevokedKeys)) {
                if (revocationService.prune(accountId)) {
                    changed.add(accountId);
                }
            }
        }
        return changed;
    }
}
