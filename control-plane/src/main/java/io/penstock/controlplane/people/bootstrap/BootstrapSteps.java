package io.penstock.controlplane.people.bootstrap;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.provisioning.reconcile.Reconciler;
import io.penstock.controlplane.tenants.access.RoleAssignments;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.org.OrganizationEntity;
import io.penstock.controlplane.tenants.org.OrganizationRepository;
import io.penstock.controlplane.tenants.plan.Entitlements;
import io.penstock.controlplane.tenants.project.DefaultReplicas;
import io.penstock.controlplane.tenants.project.ProjectEntity;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;

/** What each step does. Every step can be run again after it succeeded, and changes nothing then. */
@ApplicationScoped
class BootstrapSteps {
    private static final String NAME = "default";

    private final Tenancy tenancy;
    private final OrganizationRepository organizations;
    private final ProjectRepository projects;
    private final DefaultReplicas replicas;
    private final AccountRepository accounts;
    private final GroupRepository groups;
    private final Accounts factory;
    private final Reconciler reconciler;
    private final Locator locator;
    private final RoleAssignments roles;
    private final Audit audit;
    private final Sql sql;
    private final Clock clock;
    private final Entitlements entitlements;

    BootstrapSteps(
            Tenancy tenancy,
            OrganizationRepository organizations,
            ProjectRepository projects,
            DefaultReplicas replicas,
            AccountRepository accounts,
            GroupRepository groups,
            Accounts factory,
            Reconciler reconciler,
            Locator locator,
            RoleAssignments roles,
            Audit audit,
            Sql sql,
            Clock clock,
            Entitlements entitlements) {
        this.tenancy = tenancy;
        this.organizations = organizations;
        this.projects = projects;
        this.replicas = replicas;
        this.accounts = accounts;
        this.groups = groups;
        this.factory = factory;
        this.reconciler = reconciler;
        this.locator = locator;
        this.roles = roles;
        this.audit = audit;
        this.sql = sql;
        this.clock = clock;
        this.entitlements = entitlements;
    }

    /** Returns whether the step is done; false asks to come back later. */
    boolean run(BootstrapStep step, BootstrapEntity plan, Principal who) {
        return switch (step) {
            case ORGANIZATION -> inOrganization(plan, who, scope -> organization(scope, plan));
            case PROJECT ->
                inOrganization(plan, who, scope -> {
                    if (projects.findById(plan.projectId) == null) {
                        ProjectEntity project = projects.create(scope, plan.projectId, NAME, clock.instant());
                        project.minReplicas = replicas.signupMinimum();
                        audit.success(scope, "project.created", "/v1/projects/" + plan.projectId, Map.of("name", NAME));
                    }
                });
            case ACCOUNT ->
                inOrganization(plan, who, scope -> {
                    if (accounts.findById(plan.accountId) == null) {
                        factory.create(scope, plan.projectId, plan.accountId, NAME);
                    }
                });
            case SIGNING_KEY_GROUP ->
                inOrganization(plan, who, scope -> {
                    if (groups.findById(plan.groupId) == null) {
                        factory.createGroup(
                                scope,
                                plan.accountId,
                                plan.groupId,
                                Accounts.DEFAULT_GROUP,
                                "Everything in the account",
                                null);
                    }
                });
            case BROKER_SYNC -> reconciler.now(plan.orgId, plan.accountId);
        };
    }

    private boolean inOrganization(BootstrapEntity plan, Principal who, java.util.function.Consumer<Scope> work) {
        return tenancy.runAs(plan.orgId, who, scope -> {
            work.accept(scope);
            return true;
        });
    }

    private void organization(Scope scope, BootstrapEntity plan) {
        if (organizations.findById(plan.orgId) != null) {
            return;
        }
        Instant now = clock.instant();
        OrganizationEntity organization = new OrganizationEntity();
        organization.id = plan.orgId;
        organization.name = plan.orgName;
        organization.state = "active";
        organization.createdAt = now;
        organization.updatedAt = now;
        organizations.persistAndFlush(organization);
        entitlements.open(scope);
        sql.update(
                "insert into membership (org_id, user_id, created_at) values (?1, ?2, ?3)",
                plan.orgId,
                plan.userId,
                now);
        locator.add(plan.orgId, plan.orgId);
        roles.give(scope, Principal.Kind.USER, plan.userId, Role.OWNER, null);
        audit.success(scope, "organization.created", "/v1/orgs/" + plan.orgId, Map.of("name", plan.orgName));
    }
}
