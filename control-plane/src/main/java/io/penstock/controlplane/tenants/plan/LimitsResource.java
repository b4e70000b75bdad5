package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.platform.web.Requires;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** An organisation's limits with their arithmetic, from the control plane's own copy. */
@Path("/v1")
@Tag("billing")
@Produces("application/json")
@RunOnVirtualThread
public class LimitsResource {
    private final Caller caller;
    private final Pool pool;
    private final PooledAccounts accounts;
    private final StaffHolds holds;

    LimitsResource(Caller caller, Pool pool, PooledAccounts accounts, StaffHolds holds) {
        this.caller = caller;
        this.pool = pool;
        this.accounts = accounts;
        this.holds = holds;
    }

    /** {@code plan} is null without billing; {@code enforcing} is true until the broker has a changed restriction. */
    @Schema
    public record Limits(
            @Nullable @Doc("Null in an installation without billing.")
            Entitlement.PlanRef plan,

            Standing standing,

            @Doc("True while staff hold the organisation: nothing can be changed or deleted, and nothing expires.")
            boolean held,

            @Doc("Only projects that the caller may see.") List<Entitlement.ProjectRestriction> projectRestrictions,

            @Doc("True until the broker has received a changed restriction.")
            boolean enforcing,

            List<Line> limits,
            List<PlanRateLimit> rateLimits,

            @Doc("Only those of the organisation and of projects that the caller may see.")
            List<Entitlement.Throttle> throttles) {}

    /** The most that each account may do in a second on each node; -1 is unlimited. */
    @Schema(description = "The most that each account may do in a second on each node.")
    public record PlanRateLimit(
            @Doc(schema = "LimitName") String name,
            @Doc("With overrides; -1 is unlimited.") long allowed,
            @Doc("What the plan alone allows.") long planAllowed,
            @Nullable Instant overrideExpiresAt) {}

    /** One limit; -1 is unlimited. Of a ceiling, {@code used} is the largest value among the accounts. */
    @Schema(name = "Limit")
    public record Line(
            @Doc(schema = "LimitName") String name,

            @Doc(
                    value = "`organization`: a pool that the accounts divide. `account`: a ceiling for each account.",
                    values = {"organization", "account"})
            String scope,

            @Doc("With overrides; -1 is unlimited.") long allowed,
            @Doc("What the plan alone allows.") long planAllowed,
            @Nullable Instant overrideExpiresAt,

            @Doc("What is handed out, not what is in use at the moment; -1 if an account is unlimited.")
            long used,

            @Doc("-1 is unlimited.") long remaining,
            @Doc("Only accounts that the caller may see.") List<LimitPart> parts) {}

    /** One account's share. */
    @Schema
    public record LimitPart(
            String id,
            String name,
            @Doc("The account's share; -1 is unlimited.") long amount) {}

    @GET
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    @Path("/orgs/{org}/limits")
    @Endpoint(
            id = "getLimits",
            summary = "Read the limits and their use",
            description = "Answers while billing is away, and without billing.")
    public Limits get(@PathParam("org") String org) {
        return caller.onOrganization(org, this::limits);
    }

    private Limits limits(Scope scope) {
        Entitlement entitlement = pool.entitlement(scope.orgId());
        PoolUse use = pool.use(scope);
        Amounts allowed = entitlement.allowed();
        Amounts used = use.total();
        List<PooledAccounts.Entry> visible = use.accounts().stream()
                .filter(account -> scope.rights().allows(Permission.ACCOUNTS_READ, account.projectId()))
                .toList();
        List<Line> lines = Arrays.stream(Limit.values())
                .map(limit -> new Line(
                        limit.code(),
                        limit.pooled() ? "organization" : "account",
                        Amounts.toWire(allowed.get(limit)),
                        entitlement.planLimits().get(limit.code()),
                        entitlement.overrideExpiresAt().get(limit.code()),
                        Amounts.toWire(used.get(limit)),
                        Amounts.toWire(Amounts.left(allowed.get(limit), used.get(limit))),
                        parts(limit, visible)))
                .toList();
        List<Entitlement.ProjectRestriction> projects = entitlement.projectRestrictions().stream()
                .filter(one -> scope.rights().allows(Permission.ORGANIZATION_READ, one.projectId()))
                .toList();
        List<Entitlement.Throttle> throttles = entitlement.throttles().stream()
                .filter(one ->
                        one.projectId() == null || scope.rights().allows(Permission.ORGANIZATION_READ, one.projectId()))
                .toList();
        return new Limits(
                pool.exists() ? entitlement.plan() : null,
                entitlement.standing(),
                holds.isHeld(scope.orgId()),
                projects,
                accounts.enforcing(scope),
                lines,
                rates(entitlement),
                throttles);
    }

    private static List<PlanRateLimit> rates(Entitlement entitlement) {
        return Stream.concat(Arrays.stream(Rate.values()).map(Rate::code), Stream.of(Entitlement.EGRESS_RATE))
                .map(name -> new PlanRateLimit(
                        name,
                        entitlement.limits().getOrDefault(name, -1L),
                        entitlement.planLimits().getOrDefault(name, -1L),
                        entitlement.overrideExpiresAt().get(name)))
                .toList();
    }

    private static List<LimitPart> parts(Limit limit, List<PooledAccounts.Entry> accounts) {
        return accounts.stream()
                .filter(account -> account.share().get(limit) > 0)
                .map(account -> new LimitPart(
                        account.id(),
                        account.deleted() ? account.name() + " (deleted)" : account.name(),
                        Amounts.toWire(account.share().get(limit))))
                .toList();
    }
}
