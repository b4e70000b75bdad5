package io.penstock.controlplane.people.desk;

import io.penstock.controlplane.commerce.billingapi.Change;
import io.penstock.controlplane.commerce.billingapi.Query;
import io.penstock.controlplane.commerce.staff.StaffAudit;
import io.penstock.controlplane.commerce.staff.StaffChanges;
import io.penstock.controlplane.commerce.staff.TenantResource.StaffNote;
import io.penstock.controlplane.commerce.staff.TenantResource.SuspendRequest;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.tenancy.Actors;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Staff;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.sql.Sql;
import io.penstock.support.sql.TextPatterns;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** What the control plane itself knows of a tenant, and holds. */
@Path("/v1/staff/tenants")
@Tag("staff")
@Produces("application/json")
@RunOnVirtualThread
public class TenantSupportResource {
    private static final int MAX_MEMBERS = 500;

    private final StaffChanges changes;
    private final StaffAudit staffAudit;
    private final Tenancy tenancy;
    private final StaffHolds holds;
    private final IdleExpiry expiry;
    private final Pool pool;
    private final Audit audit;
    private final MailQueue mails;
    private final Paging paging;
    private final Sql sql;
    private final Clock clock;

    TenantSupportResource(
            StaffChanges changes,
            StaffAudit staffAudit,
            Tenancy tenancy,
            StaffHolds holds,
            IdleExpiry expiry,
            Pool pool,
            Audit audit,
            MailQueue mails,
            Paging paging,
            Sql sql,
            Clock clock) {
        this.changes = changes;
        this.staffAudit = staffAudit;
        this.tenancy = tenancy;
        this.holds = holds;
        this.expiry = expiry;
        this.pool = pool;
        this.audit = audit;
        this.mails = mails;
        this.paging = paging;
        this.sql = sql;
        this.clock = clock;
    }

    /** A member of a tenant. */
    @Schema
    public record TenantMember(
            String id,
            String email,
            String name,

            @Doc("In the organisation or any of its projects.")
            List<String> roles,

            Instant lastLoginAt,
            boolean blocked) {}

    /** A tenant's hold, expiry and members. */
    @Schema
    public record TenantOrganization(
            @Nullable Instant heldSince,

            @Nullable @Doc("Set once the owners were warned that the idle organisation will be deleted.")
            Instant expiresAt,

            @Doc("At most 500, owners first.") List<TenantMember> members) {}

    /** An event of a tenant's own audit log, without its details and the caller's address. */
    @Schema
    public record TenantEvent(
            String id,
            Instant time,

            @Doc(values = {"user", "service_account", "system", "client"})
            String actorKind,

            String actor,
            String action,
            String resource,
            @Doc(values = {"success", "failure"}) String result) {}

    @GET
    @Staff
    @Path("/{org}/organization")
    @Endpoint(id = "getTenantOrganization", summary = "Read a tenant's hold, expiry and members")
    public TenantOrganization organization(@PathParam("org") String org) {
        changes.requireKnown(org);
        return tenancy.runAs(
                org,
                _ -> new TenantOrganization(
                        sql.one("select held_since from organization where id = ?1", row -> Sql.instant(row, 1), org),
                        expiry.expiresAt(org).orElse(null),
                        members(org)));
    }

    private List<TenantMember> members(String org) {
        return sql.list(
                """
                select u.id, u.email, u.name, u.last_login_at, u.blocked_since is not null, r.roles
                from membership m join app_user u on u.id = m.user_id, lateral (
                  select array(select distinct role from role_assignment where org_id = ?1 and principal_id = u.id order by 1) roles) r
                where m.org_id = ?1 order by 'owner' = any (r.roles) desc, u.email limit ?2
                """,
                row -> new TenantMember(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        List.of((String[]) row.getArray(6).getArray()),
                        Sql.instant(row, 4),
                        row.getBoolean(5)),
                org,
                MAX_MEMBERS);
    }

    @GET
    @Staff
    @Path("/{org}/events")
    @Endpoint(id = "listTenantEvents", summary = "A tenant's own audit events, newest first")
    @Param(name = "query", doc = @Doc(value = "Part of an action, a resource or an actor.", maxLength = 200))
    public Paging.Page<TenantEvent> events(@PathParam("org") String org, @Context UriInfo uri) {
        String text = new Query(uri).text("query").paged().values().getOrDefault("query", "");
        Window window = paging.window(uri);
        changes.requireKnown(org);
        List<Map.Entry<String, TenantEvent>> rows = tenancy.runAs(
                org,
                _ -> sql.list(
                        "select seq, id, time, actor_kind, actor_name, action, resource, result from audit_event"
                                + " where org_id = ?1 and seq < ?2 and concat_ws(' ', action, resource, actor_name) ~ ?3"
                                + " order by seq desc limit ?4",
                        row -> Map.entry(
                                row.getString(1),
                                new TenantEvent(
                                        row.getString(2),
                                        Sql.instant(row, 3),
                                        row.getString(4),
                                        row.getString(5),
                                        row.getString(6),
                                        row.getString(7),
                                        row.getString(8))),
                        org,
                        window.after() == null ? Long.MAX_VALUE : Long.parseLong(window.after()),
                        TextPatterns.anyCase(text),
                        window.size() + 1));
        return paging.page(window, rows, Map.Entry::getKey, Map.Entry::getValue);
    }

    @POST
    @Staff
    @Path("/{org}/actions/hold")
    @Consumes("application/json")
    @Endpoint(
            id = "holdTenant",
            summary = "Suspend a tenant and keep its data",
            description = "The tenant can delete nothing, what it has deleted is not purged, and nothing expires.")
    public TenantOrganization hold(@PathParam("org") String org, Body<SuspendRequest> body) {
        SuspendRequest form = body.read();
        // The suspension shuts out clients, which could delete through the broker.
        String suspend = changes.path(org, "actions", "suspend");
        changes.apply(org, new Change("POST", suspend, "tenant.suspended", form, Map.of("reason", form.reason())));
        return change(
                org,
                "tenant.held",
                form.note(),
                () -> holds.place(org, clock.instant()),
                "Your Penstock organisation is on hold",
                "Clients cannot connect, messages cannot be read, and nothing can be changed, be deleted or expire until our staff"
                        + " release the hold. You can still see your settings, revoke credentials and pay invoices."
                        + " Contact support.");
    }

    @POST
    @Staff
    @Path("/{org}/actions/release-hold")
    @Consumes("application/json")
    @Endpoint(
            id = "releaseTenantHold",
            summary = "End a hold",
            description = "The suspension stays until it is ended too.")
    public TenantOrganization release(@PathParam("org") String org, Body<StaffNote> body) {
        StaffNote form = body.read();
        changes.requireKnown(org);
        return change(
                org,
                "tenant.hold_released",
                form.note(),
                () -> holds.release(org),
                "The hold on your Penstock organisation has ended",
                "You can delete data again, and deletions and expiry that waited now take effect. Clients can connect once our staff"
                        + " have ended the suspension too.");
    }

    private TenantOrganization change(
            String org, String action, String note, BooleanSupplier work, String subject, String text) {
        staffAudit.recorded(
                org,
                action,
                Map.of("note", note),
                () -> tenancy.runAs(org, Actors.STAFF, scope -> {
                    pool.lock(org);
                    if (work.getAsBoolean()) {
                        pool.restrict(scope);
                        audit.success(scope, action, "/v1/orgs/" + org, Map.of());
                        mails.toOwners(scope, subject, text);
                    }
                    return null;
                }));
        return organization(org);
    }
}
