package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.task.ParallelTasks;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Members of an organisation. */
@Path("/v1/orgs/{org}/members")
@Tag("access")
@Produces("application/json")
@RunOnVirtualThread
public class MemberResource {
    private final Caller caller;
    private final Members members;
    private final MemberSecrets secrets;
    private final SecretsAtRemoval removal;
    private final ParallelTasks tasks;
    private final RoleAssignments roles;
    private final Paging paging;
    private final Commands commands;

    MemberResource(
            Caller caller,
            Members members,
            MemberSecrets secrets,
            SecretsAtRemoval removal,
            ParallelTasks tasks,
            RoleAssignments roles,
            Paging paging,
            Commands commands) {
        this.caller = caller;
        this.members = members;
        this.secrets = secrets;
        this.removal = removal;
        this.tasks = tasks;
        this.roles = roles;
        this.paging = paging;
        this.commands = commands;
    }

    /** What may be changed. */
    @Schema(
            input = true,
            description = "Replaces the roles in the whole organisation by this one; roles in projects stay.")
    public record MemberPatch(
            @Doc(schema = "Role") @NotNull(message = "a role is needed")
            String role) {}

    @GET
    @Requires(Permission.MEMBERS_READ)
    @Endpoint(id = "listMembers", summary = "List members")
    public Paging.Page<Members.Member> list(@PathParam("org") String org, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return paging.slice(window, caller.onOrganization(org, members::all), Members.Member::id);
    }

    @GET
    @Requires(Permission.MEMBERS_READ)
    @Path("/{member}")
    @Endpoint(id = "getMember", summary = "Read a member")
    public RestResponse<Members.Member> get(@PathParam("org") String org, @PathParam("member") String member) {
        return Etags.ok(caller.onOrganization(org, scope -> members.get(scope, member)));
    }

    @GET
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    @Path("/{member}/secrets")
    @Endpoint(
            id = "listMemberSecrets",
            summary = "List the working secrets that a present or former member was shown",
            description =
                    "NATS credentials and passwords that the person issued, and tokens of service accounts that "
                            + "they made or rotated, with those that were made with such a token, and so on. Needs audit:read, except for oneself.")
    public Paging.Page<MemberSecrets.MemberSecret> secrets(
            @PathParam("org") String org,
            @PathParam("member") String member,
            @QueryParam("next_role")
                    @Doc(
                            value = "Only those that a change to this role concerns.",
                            values = {"owner", "admin", "developer", "viewer", "billing"})
                    String next,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        Role role = next == null
                ? null
                : Role.find(next)
                        .orElseThrow(() -> ProblemException.invalidQuery(
                                "next_role", "owner, admin, developer, viewer or billing"));
        List<MemberSecrets.MemberSecret> found = caller.onOrganization(org, scope -> {
            unlessSelf(scope, member, Permission.AUDIT_READ);
            return role == null
                    ? secrets.of(scope, member)
                    : removal.ofRoleChange(scope, members.get(scope, member).id(), role);
        });
        return paging.slice(window, found, MemberSecrets.MemberSecret::id);
    }

    @PATCH
    @Requires(Permission.MEMBERS_WRITE)
    @Path("/{member}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(
            id = "updateMember",
            summary = "Change a member's role",
            description = "Nobody gives what they do not have, raises themselves, or takes the last owner away (409"
                    + " last_owner). `secrets` decides about those of listMemberSecrets with `next_role`.")
    public RestResponse<Members.Member> update(
            @PathParam("org") String org,
            @PathParam("member") String member,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("secrets")
                    @Doc(
                            value = SecretsChoice.DOC,
                            values = {"revoke", "keep"})
                    String stated,
            Body<MemberPatch> body) {
        SecretsChoice choice = SecretsChoice.of(stated);
        Role role = RoleAssignmentResource.role(body.read().role());
        return commands.inOrganization(org, scope -> {
                    Members.Member before = members.get(scope, member);
                    Etags.check(ifMatch, before.etag());
                    List<MemberSecrets.MemberSecret> concerned = removal.ofRoleChange(scope, member, role);
                    roles.replace(scope, member, role);
                    removal.settle(scope, member, before.email(), concerned, choice);
                    return Outcome.of(members.get(scope, member));
                })
                .afterCommit(_ -> tasks.wake())
                .ok();
    }

    /** Everybody may leave; removing somebody else is a right. */
    @DELETE
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    @Path("/{member}")
    @Endpoint(
            id = "removeMember",
            summary = "Remove a member, or leave",
            description = "Needs members:write, except for oneself. Personal tokens of the person in this "
                    + "organisation end at once. `secrets` decides about those of listMemberSecrets.")
    public RestResponse<Object> remove(
            @PathParam("org") String org,
            @PathParam("member") String member,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("secrets")
                    @Doc(
                            value = SecretsChoice.DOC,
                            values = {"revoke", "keep"})
                    String stated) {
        SecretsChoice choice = SecretsChoice.of(stated);
        return commands.inOrganization(org, scope -> {
                    unlessSelf(scope, member, Permission.MEMBERS_WRITE);
                    Members.Member before = members.get(scope, member);
                    Etags.check(ifMatch, before.etag());
                    members.remove(scope, member);
                    removal.settle(scope, member, before.email(), removal.ofMember(scope, member), choice);
                    return Outcome.of(null)
                            .audited(
                                    "member.removed",
                                    "/v1/orgs/" + scope.orgId() + "/members/" + member,
                                    Map.of("email", before.email()));
                })
                .afterCommit(_ -> tasks.wake())
                .noContent();
    }

    /** Requires the permission, unless the member calls from their own session. */
    private static Scope unlessSelf(Scope scope, String member, Permission permission) {
        boolean self =
                member.equals(scope.principal().userId()) && scope.principal().token() == null;
        return self ? scope : scope.require(permission);
    }
}
