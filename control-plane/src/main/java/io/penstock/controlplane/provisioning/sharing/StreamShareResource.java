package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Stream shares, seen from the stream's account. */
@Path("/v1")
@Produces("application/json")
@RunOnVirtualThread
public class StreamShareResource {
    static final String PATH = "/v1/stream-shares/";

    private final RequestInfo request;
    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final StreamShareRepository repository;
    private final StreamShares shares;
    private final StreamSharing sharing;
    private final AccountTouch accountTouch;
    private final Commands commands;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    StreamShareResource(
            RequestInfo request,
            Tenancy tenancy,
            AccountRepository accounts,
            StreamShareRepository repository,
            StreamShares shares,
            StreamSharing sharing,
            AccountTouch accountTouch,
            Commands commands,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency) {
        this.request = request;
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.repository = repository;
        this.shares = shares;
        this.sharing = sharing;
        this.accountTouch = accountTouch;
        this.commands = commands;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** The prefixes by which a mirror or source reaches its origin. */
    public record ExternalStream(String api, String deliver) {}

    /** A stream share as its owner sees it. */
    public record StreamShare(
            String id,
            String accountId,
            String stream,
            String targetAccountId,
            String targetPublicKey,
            String state,
            ExternalStream external,
            String expiresIn,
            Instant expiresAt,
            Instant decidedAt,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** Settings of the mirror in the target account. */
    public record MirrorCreate(String name, String storage, Long numReplicas, Long maxBytes, String maxAge) {}

    /** A new stream share. */
    public record StreamShareCreate(
            @NotNull(message = "a stream is needed") String stream,
            String targetAccountId,

            @Pattern(regexp = "A[A-Z2-7]{55}", message = "a public account nkey: A and 55 more characters")
            String targetPublicKey,

            Boolean autoAccept,
            String expiresIn,
            MirrorCreate mirror) {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/accounts/{account}/stream-shares")
    public Paging.Page<StreamShare> list(
            @PathParam("account") String account, @QueryParam("stream") String stream, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return tenancy.onResource(request.principal(), account, scope -> {
            accounts.get(scope, account);
            List<StreamShareEntity> rows = stream == null
                    ? repository.window(scope, "accountId", account, window)
                    : repository.window(scope, "accountId", account, window, "stream = ?4", stream);
            return paging.page(window, rows, row -> row.id, shares::view);
        });
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/accounts/{account}/stream-shares")
    @Consumes("application/json")
    public Response create(@PathParam("account") String account, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        StreamShareCreate form = bodies.read(body, StreamShareCreate.class);
        return dryRun
                ? Response.ok(sharing.tryShare(account, form)).build()
                : idempotency.onceResuming(
                        body, earlier -> Idempotency.Answer.created(PATH, sharing.share(account, form, earlier)));
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/stream-shares/{stream_share}")
    public Response get(@PathParam("stream_share") String id) {
        StreamShare share =
                tenancy.onResource(request.principal(), id, scope -> shares.view(repository.get(scope, id)));
        return Etags.answer(share);
    }

    @DELETE
    @Requires(Permission.SHARING_WRITE)
    @Path("/stream-shares/{stream_share}")
    public Response delete(
            @PathParam("stream_share") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun) {
        List<AccountTouch.Importer> importers = new ArrayList<>();
        return commands.delete(
                id,
                dryRun,
                scope -> shares.revoke(scope, id, ifMatch, importers),
                () -> accountTouch.importers(importers));
    }
}
