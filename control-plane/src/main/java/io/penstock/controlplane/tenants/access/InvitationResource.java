package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.access.PrincipalNames.PrincipalRef;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import org.jboss.resteasy.reactive.RestResponse;

/** Invitations. */
@Path("/v1")
@Tag("access")
@Produces("application/json")
@RunOnVirtualThread
public class InvitationResource {
    private final RequestInfo request;
    private final Caller caller;
    private final InvitationRepository rows;
    private final Invitations invitations;
    private final Paging paging;
    private final Commands commands;
    private final Clock clock;

    InvitationResource(
            RequestInfo request,
            Caller caller,
            InvitationRepository rows,
            Invitations invitations,
            Paging paging,
            Commands commands,
            Clock clock) {
        this.request = request;
        this.caller = caller;
        this.rows = rows;
        this.invitations = invitations;
        this.paging = paging;
        this.commands = commands;
        this.clock = clock;
    }

    /** An invitation as it is shown. */
    @Schema
    public record Invitation(
            @Doc(id = "inv") String id,
            @Doc(id = "org") String organizationId,

            @Nullable @Doc(value = "Null: the whole organisation.", id = "proj")
            String projectId,

            @Doc(format = "email") String email,
            @Doc(schema = "Role") String role,

            @Doc(values = {"pending", "accepted", "revoked", "expired"})
            String state,

            PrincipalRef invitedBy,
            Instant createdAt,
            @Doc("7 days after the newest mail.") Instant expiresAt,
            Instant lastSentAt,
            @Nullable Instant acceptedAt,
            String etag)
            implements Shown {}

    /** A new invitation. */
    @Schema(input = true)
    public record InvitationCreate(
            @Doc(schema = "Email", required = true)
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @Doc(schema = "Role") @NotNull(message = "a role is needed")
            String role,

            @Nullable @Doc("Null: the whole organisation.") @Size(max = 64, message = "at most 64 characters")
            String projectId) {
        public InvitationCreate {
            email = Mailboxes.bare(email);
        }
    }

    /** The secret of a mail's link. */
    @Schema(input = true)
    public record InvitationToken(
            @Doc("From the link of the mail.")
            @NotNull(message = "the token is needed")
            @Size(min = 20, max = 100, message = "take the whole link")
            String token) {
        @Override
        public String toString() {
            return "InvitationToken";
        }
    }

    /** What the link leads to. */
    @Schema
    public record InvitationPreview(
            String organizationName,

            @Doc("The address it was sent to; only its owner can accept.")
            String email,

            @Doc(schema = "Role") String role,
            String invitedBy,
            Instant expiresAt) {}

    /** Where one belongs now. */
    @Schema
    public record InvitationAccepted(
            @Doc(id = "org") String organizationId,
            String organizationName,
            @Doc(schema = "Role") String role) {}

    @GET
    @Requires(Permission.MEMBERS_READ)
    @Path("/orgs/{org}/invitations")
    @Endpoint(id = "listInvitations", summary = "List invitations, newest first")
    public Paging.Page<Invitation> list(@PathParam("org") String org, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onOrganization(
                org,
                scope -> paging.page(
                        window, rows.newest(scope, "orgId", scope.orgId(), window), row -> row.id, this::view));
    }

    @POST
    @Requires(Permission.MEMBERS_WRITE)
    @Path("/orgs/{org}/invitations")
    @Consumes("application/json")
    @Endpoint(id = "createInvitation", summary = "Invite by mail", parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Invitation> create(@PathParam("org") String org, Body<InvitationCreate> body) {
        InvitationCreate form = body.read();
        return commands.of(() ->
                        send(commands.commit(Tenancy.organization(org), scope -> invitations.create(scope, form))))
                .once(body)
                .created("/v1/invitations/");
    }

    @GET
    @Requires(Permission.MEMBERS_READ)
    @Path("/invitations/{invitation}")
    @Endpoint(id = "getInvitation", summary = "Read an invitation")
    public RestResponse<Invitation> get(@PathParam("invitation") String id) {
        Invitation found = caller.onResource(id, scope -> view(rows.get(scope, id)));
        return Etags.ok(found);
    }

    @POST
    @Requires(Permission.MEMBERS_WRITE)
    @Path("/invitations/{invitation}/actions/resend")
    @Endpoint(
            id = "resendInvitation",
            summary = "Send the mail again",
            description = "Makes a new link, valid for 7 days; older ones end. Once a minute, 5 times.")
    public Invitation resend(@PathParam("invitation") String id) {
        return send(commands.commit(id, scope -> invitations.resend(scope, id)));
    }

    private Invitation send(Invitations.Sent sent) {
        sent.mail().run();
        return view(sent.row());
    }

    @DELETE
    @Requires(Permission.MEMBERS_WRITE)
    @Path("/invitations/{invitation}")
    @Endpoint(id = "revokeInvitation", summary = "Revoke a pending invitation")
    public RestResponse<Object> revoke(@PathParam("invitation") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> {
                    InvitationEntity row = rows.locked(scope, id);
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    return invitations.revoke(row);
                })
                .noContent();
    }

    @POST
    @Public
    @Path("/invitations/preview")
    @Consumes("application/json")
    @Endpoint(id = "previewInvitation", summary = "What the link of an invitation leads to")
    public InvitationPreview preview(Body<InvitationToken> body) {
        return invitations.preview(body.read().token());
    }

    @POST
    @Self
    @Path("/invitations/accept")
    @Consumes("application/json")
    @Endpoint(
            id = "acceptInvitation",
            summary = "Accept an invitation",
            description = "The session's e-mail must be the invited one.")
    public InvitationAccepted accept(Body<InvitationToken> body) {
        return invitations.accept(request.principal(), body.read().token());
    }

    private Invitation view(InvitationEntity row) {
        return new Invitation(
                row.id,
                row.orgId,
                row.projectId,
                row.email,
                row.role,
                row.state(clock.instant()).code(),
                new PrincipalRef(row.inviterKind().code(), row.inviterId, row.inviterName),
                row.createdAt,
                row.expiresAt,
                row.lastSentAt,
                row.acceptedAt,
                Etags.ofVersion(row.version));
    }
}
