package io.penstock.controlplane.provisioning.sharing;

import io.penstock.claims.KeyType;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Pattern;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** Shares, seen from their exporter. */
@Path("/v1")
@Tag("sharing")
@Produces("application/json")
@RunOnVirtualThread
public class ShareResource {
    private final Caller caller;
    private final NewAccounts newAccounts;
    private final ExportRepository exports;
    private final ShareRepository repository;
    private final Shares shares;
    private final AccountService accountService;
    private final AccountTouch accountTouch;
    private final Commands commands;
    private final Paging paging;

    ShareResource(
            Caller caller,
            NewAccounts newAccounts,
            ExportRepository exports,
            ShareRepository repository,
            Shares shares,
            AccountService accountService,
            AccountTouch accountTouch,
            Commands commands,
            Paging paging) {
        this.caller = caller;
        this.newAccounts = newAccounts;
        this.exports = exports;
        this.repository = repository;
        this.shares = shares;
        this.accountService = accountService;
        this.accountTouch = accountTouch;
        this.commands = commands;
        this.paging = paging;
    }

    /** A share as its exporter sees it. */
    @Schema
    public record Share(
            @Doc(id = "shr") String id,
            @Doc(id = "exp") String exportId,
            @Doc(value = "The exporter.", id = "acct") String accountId,

            @Nullable @Doc(value = "Null when it belongs to another organisation.", id = "acct")
            String targetAccountId,

            @Doc(value = "A public account nkey (A…).", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            String targetPublicKey,

            @Doc(
                    value = "`offered` waits for the target; `accepted` can be imported.",
                    values = {"offered", "accepted", "declined", "revoked"})
            String state,

            @Nullable
            @Doc(
                    value = "Life of the activation from its creation, in whole seconds; null without end.",
                    format = "duration-go",
                    optional = true)
            String expiresIn,

            @Nullable @Doc("End of the activation; null without end.")
            Instant expiresAt,

            @Nullable Instant decidedAt,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A new share. */
    @Schema(input = true, description = "Exactly one of `target_account_id` and `target_public_key`.")
    public record ShareCreate(
            @Doc(value = "An account of the same organisation.", id = "acct")
            String targetAccountId,

            @Doc(value = "An account of any organisation.", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            @Pattern(regexp = "A[A-Z2-7]{55}", message = "a public account nkey: A and 55 more characters")
            String targetPublicKey,

            @Doc("Accepts in the target's name; only within the organisation, default true there.")
            Boolean autoAccept,

            @Doc(
                    value = "Life of the activation; without it, no end. A duration such as \"90s\", \"15m\", "
                            + "\"72h\", \"1h30m\".",
                    format = "duration-go")
            String expiresIn) {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/exports/{export}/shares")
    @Endpoint(id = "listShares", summary = "List shares of an export")
    public Paging.Page<Share> list(@PathParam("export") String export, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(export, scope -> {
            exports.get(scope, export);
            return paging.page(
                    window,
                    repository.window(scope, "exportId", export, window, "state <> 'revoked'"),
                    row -> row.id,
                    Shares::view);
        });
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/exports/{export}/shares")
    @Consumes("application/json")
    @Endpoint(id = "createShare", summary = "Offer an export to an account", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Share> create(@PathParam("export") String export, Body<ShareCreate> body) {
        ShareCreate form = body.read();
        newAccounts.awaitKeys(export, scope -> exports.get(scope, export).accountId, form.targetAccountId());
        return commands.staged(() -> {
                    Shares.Plan plan = caller.onResource(export, scope -> shares.plan(scope, export, form));
                    String token = accountService.activate(
                            caller.reason("share.create"), plan.exporterAccountId(), plan.activation());
                    return commands.inTransaction(export, scope -> shares.write(scope, plan, token));
                })
                .plan(() -> {
                    DryRun.requireKey(KeyType.ACCOUNT, "target_public_key", form.targetPublicKey());
                    return commands.rolledBack(
                            export, scope -> shares.write(scope, shares.plan(scope, export, form), "not signed"));
                })
                .once(body)
                .created("/v1/shares/");
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/shares/{share}")
    @Endpoint(id = "getShare", summary = "Get a share")
    public RestResponse<Share> get(@PathParam("share") String id) {
        Share share = caller.onResource(id, scope -> Shares.view(shares.get(scope, id)));
        return Etags.ok(share);
    }

    @DELETE
    @Requires(Permission.SHARING_WRITE)
    @Path("/shares/{share}")
    @Endpoint(
            id = "deleteShare",
            summary = "Take a share back; its imports stop",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("share") String id, @HeaderParam("If-Match") String ifMatch) {
        List<AccountTouch.Importer> importers = new ArrayList<>();
        return commands.inTransaction(id, scope -> shares.revoke(scope, id, ifMatch, importers))
                .then(_ -> accountTouch.importers(importers))
                .noContent();
    }
}
