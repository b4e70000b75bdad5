package io.penstock.controlplane.provisioning.accountapi;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.provisioning.sharing.AccountSharing;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountPool;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountShare;
import io.penstock.controlplane.tenants.account.AccountUse;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.ChosenLimits;
import io.penstock.controlplane.tenants.account.LimitsDraft;
import io.penstock.controlplane.tenants.account.NodePayload;
import io.penstock.controlplane.tenants.account.Resizing;
import io.penstock.controlplane.tenants.plan.Allowance;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Entitlement;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.PlanChanged;
import io.penstock.controlplane.tenants.plan.Pool;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fits an organisation's accounts to a new plan or override. Limits are raised in the transaction that stores the plan. They are lowered by a
 * task, because the broker must first say what is in use.
 */
@ApplicationScoped
public class PlanFitting implements DueHandler {
    private static final String KIND = "plan.fit";

    private final Tenancy tenancy;
    private final Pool pool;
    private final AccountPool shares;
    private final AccountRepository accounts;
    private final AccountViews views;
    private final AccountUse use;
    private final UsedAccounts used;
    private final AccountSharing sharing;
    private final AccountChanges changes;
    private final NodePayload nodes;
    private final DueTasks due;
    private final Audit audit;
    private final ObjectMapper json;
    private final Clock clock;

    PlanFitting(
            Tenancy tenancy,
            Pool pool,
            AccountPool shares,
            AccountRepository accounts,
            AccountViews views,
            AccountUse use,
            UsedAccounts used,
            AccountSharing sharing,
            AccountChanges changes,
            NodePayload nodes,
            DueTasks due,
            Audit audit,
            ObjectMapper json,
            Clock clock) {
        this.tenancy = tenancy;
        this.pool = pool;
        this.shares = shares;
        this.accounts = accounts;
        this.views = views;
        this.use = use;
        this.used = used;
        this.sharing = sharing;
        this.changes = changes;
        this.nodes = nodes;
        this.due = due;
        this.audit = audit;
        this.json = json;
        this.clock = clock;
    }

    /** A limit that a change of plan raises or lowers. Tiers are added up; -1 is unlimited. */
    @Schema(
            description = "A limit of an account that a change of plan raises or lowers. Tiers are added up; -1 is "
                    + "unlimited.")
    public record AccountLimitChange(
            String accountId,
            String accountName,
            @Doc(schema = "LimitName") String limit,
            long from,
            long to) {}

    private record Drafted(AccountEntity row, LimitsDraft draft) {}

    void changed(@Observes PlanChanged event) {
        Scope scope = event.scope();
        List<Drafted> all = drafts(scope, Map.of());
        Allowance from = Allowance.of(event.from());
        Allowance to = Allowance.of(event.to());
        boolean wasCut = all.stream().anyMatch(one -> !views.cuts(one.row()).isEmpty());
        grow(all, from, to);
        all.forEach(one -> store(scope, one, event.to()));
        // Only on a smaller version of its own plan does a tenant keep what it has.
        boolean otherVersion =
                event.from().plan().key().equals(event.to().plan().key())
                        && !from.plan().equals(to.plan());
        boolean lowered = Stream.of(Limit.values())
                .anyMatch(limit ->
                        to.allowed().get(limit) < from.allowed().get(limit) && (!otherVersion || to.lowers(limit)));
        if (lowered || wasCut) {
            due.add(scope, KIND, scope.orgId(), "", clock.instant());
        }
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void run(DueTasks.Task task) {
        Map<String, AccountUse.Use> measured = measure(task.orgId());
        tenancy.runAs(task.orgId(), scope -> {
            Entitlement entitlement = pool.room(scope).entitlement();
            List<Drafted> all = drafts(scope, measured);
            shrink(all, Allowance.of(entitlement));
            all.forEach(one -> store(scope, one, entitlement));
            return null;
        });
    }

    /** Asks the broker what each account uses. Call it outside any transaction. */
    public Map<String, AccountUse.Use> measure(String orgId) {
        return tenancy
                .runAs(
                        orgId,
                        scope -> accounts.list("orgId = ?1 and deletedAt is null and observedGeneration > 0", orgId))
                .stream()
                .collect(Collectors.toMap(row -> row.id, row -> use.now(row.id)));
    }

    /** Whether the target allows less of anything than the present plan. */
    public boolean lowers(Scope scope, Allowance target) {
        return present(scope).allowed().exceeds(target.allowed());
    }

    /** What the accounts use together. A deleted account counts with what it holds. */
    public Amounts inUse(Scope scope, Map<String, AccountUse.Use> measured) {
        List<Drafted> all = drafts(scope, measured);
        return live(all).stream().map(LimitsDraft::inUse).reduce(heldByDeleted(all), Amounts::plus);
    }

    /** What the change would do now to the accounts that the caller may see. */
    public List<AccountLimitChange> preview(Scope scope, Allowance target, Map<String, AccountUse.Use> measured) {
        Allowance present = present(scope);
        List<Drafted> all = drafts(scope, measured);
        grow(all, present, target);
        if (present.allowed().exceeds(target.allowed())) {
            shrink(all, target);
        }
        return all.stream()
                .filter(one -> one.row().deletedAt == null
                        && scope.rights().allows(Permission.ACCOUNTS_READ, one.row().projectId))
                .flatMap(PlanFitting::differences)
                .toList();
    }

    private static Stream<AccountLimitChange> differences(Drafted one) {
        Amounts from = AccountShare.of(one.draft().before());
        Amounts to = AccountShare.of(one.draft().after());
        return Stream.of(Limit.values())
                .filter(limit -> from.get(limit) != to.get(limit))
                .map(limit -> new AccountLimitChange(
                        one.row().id,
                        one.row().name,
                        limit.code(),
                        Amounts.toWire(from.get(limit)),
                        Amounts.toWire(to.get(limit))));
    }

    private Allowance present(Scope scope) {
        return Allowance.of(pool.room(scope).entitlement());
    }

    private void grow(List<Drafted> all, Allowance from, Allowance to) {
        Allowance capped = new Allowance(to.plan(), nodes.cap(to.allowed()));
        all.forEach(one -> one.draft().uncut(limit -> !to.lowers(limit), to.allowed()));
        Resizing.refill(live(all), from, capped, handedOut(all));
        Resizing.grow(live(all), from, capped, handedOut(all));
    }

    /** What the accounts take of the pool with their drafted limits, holds included. */
    private Amounts handedOut(List<Drafted> all) {
        return all.stream()
                .map(one -> shares.share(one.row())
                        .max(
                                one.row().deletedAt == null
                                        ? AccountShare.of(one.draft().after())
                                        : Amounts.NONE))
                .reduce(Amounts.NONE, Amounts::plus);
    }

    /** Starts from the limits without earlier cuts, so that an override which has risen gives room back. */
    private void shrink(List<Drafted> all, Allowance allowance) {
        Amounts allowed = allowance.allowed();
        all.forEach(one -> one.draft().uncut(_ -> true, allowed));
        Resizing.shrink(live(all), allowance);
        // A deleted account cannot be edited, so with limits above the plan's it could never be restored.
        Amounts usual = AccountShare.of(AccountLimits.initial());
        for (Drafted one : all) {
            if (one.row().deletedAt != null
                    && AccountShare.of(one.draft().after()).exceeds(allowed)) {
                Amounts modest = usual.max(shares.share(one.row()));
                Amounts most = Amounts.of(
                        limit -> Math.min(allowed.get(limit), limit.pooled() ? modest.get(limit) : Amounts.UNLIMITED));
                Resizing.shrink(List.of(one.draft()), new Allowance(most, most));
            }
        }
    }

    /** A hold that is not measured yet is the account's whole former share, which says nothing about its data. */
    private Amounts heldByDeleted(List<Drafted> all) {
        return all.stream()
                .map(Drafted::row)
                .filter(row -> row.deletedAt != null
                        && row.held != null
                        && shares.hold(row).measured())
                .map(shares::share)
                .reduce(Amounts.NONE, Amounts::plus);
    }

    private static List<LimitsDraft> live(List<Drafted> all) {
        return all.stream()
                .filter(one -> one.row().deletedAt == null)
                .map(Drafted::draft)
                .toList();
    }

    private List<Drafted> drafts(Scope scope, Map<String, AccountUse.Use> measured) {
        Set<String> inUse = used.of(scope);
        return accounts.list("orgId = ?1 and state <> 'deleting' order by id", scope.orgId()).stream()
                .map(row -> new Drafted(
                        row, draft(row, inUse.contains(row.id), measured.getOrDefault(row.id, AccountUse.Use.NONE))))
                .toList();
    }

    private LimitsDraft draft(AccountEntity row, boolean inUse, AccountUse.Use measured) {
        AccountLimits limits = views.limits(row);
        return new LimitsDraft(
                limits,
                ChosenLimits.of(row),
                views.cuts(row),
                inUse,
                measured,
                sharing.imports(row.id).size(),
                sharing.exports(row.id).size());
    }

    private void store(Scope scope, Drafted one, Entitlement cause) {
        AccountEntity row = one.row();
        AccountLimits before = one.draft().before();
        AccountLimits after = one.draft().after();
        List<LimitsDraft.Cut> cuts = one.draft().cuts(Allowance.of(cause));
        if (after.equals(before) && cuts.equals(views.cuts(row))) {
            return;
        }
        // The pool's lock guards the limits, but not the row's other columns.
        accounts.getEntityManager().refresh(row, LockModeType.PESSIMISTIC_WRITE);
        row.cutLimits = json.valueToTree(cuts).toString();
        if (after.equals(before)) {
            return;
        }
        if (row.deletedAt == null && AccountShare.of(before).exceeds(AccountShare.of(after))) {
            shares.holdShare(scope, row);
        }
        row.storeLimits(after, json);
        row.updatedAt = clock.instant();
        changes.touch(scope, row);
        audit.success(
                scope,
                "account.updated",
                "/v1/accounts/" + row.id,
                Audit.named(
                        row.name,
                        Map.of(
                                "limits",
                                Map.of("from", before, "to", after),
                                "plan",
                                cause.plan().key())));
    }
}
