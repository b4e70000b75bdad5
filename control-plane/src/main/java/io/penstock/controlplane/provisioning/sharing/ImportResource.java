package io.penstock.controlplane.provisioning.sharing;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.SyncView;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** Imports of accounts. */
@Path("/v1")
@Tag("sharing")
@Produces("application/json")
@RunOnVirtualThread
public class ImportResource {
    private final Caller caller;
    private final NewAccounts newAccounts;
    private final AccountRepository accounts;
    private final ImportRepository repository;
    private final Imports imports;
    private final Commands commands;
    private final Paging paging;

    ImportResource(
            Caller caller,
            NewAccounts newAccounts,
            AccountRepository accounts,
            ImportRepository repository,
            Imports imports,
            Commands commands,
            Paging paging) {
        this.caller = caller;
        this.newAccounts = newAccounts;
        this.accounts = accounts;
        this.repository = repository;
        this.imports = imports;
        this.commands = commands;
        this.paging = paging;
    }

    /** An import as it is shown. */
    @Schema
    public record Import(
            @Doc(id = "imp") String id,
            @Doc(id = "acct") String accountId,
            @Doc(schema = "Slug") String name,

            @Doc(value = "The exporter's subject, or a part of it.", maxLength = 255)
            String subject,

            @Doc(values = {"stream", "service"}) String type,

            @Nullable
            @Doc(
                    value = "The subject here; null for the same. $1 and * refer to wildcards of `subject`.",
                    maxLength = 255)
            String localSubject,

            @Doc("Whether the service sees who asks.") boolean shareConnectionInfo,

            @Doc("Whether message traces come in (streams).")
            boolean allowTrace,

            @Nullable @Doc(value = "Null when it belongs to another organisation.", id = "acct")
            String remoteAccountId,

            @Doc(value = "A public account nkey (A…).", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            String remotePublicKey,

            @Nullable @Doc(id = "shr") String shareId,

            @Doc(
                    value = "Where the leave to import comes from.",
                    values = {"none", "share", "own_token"})
            String activation,

            @Doc(
                    value = "`pending`: the share is not accepted. `revoked`: it was taken back. `broken`: the export"
                            + " is gone.",
                    values = {"active", "pending", "revoked", "broken"})
            String state,

            @Nullable @Doc("End of the activation.") Instant expiresAt,
            SyncView sync,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A new import. */
    @Schema(
            input = true,
            description = "Exactly one of `share_id`, `remote_account_id` and `remote_public_key`. With a share "
                    + "`subject` is the share's unless given. A share for the account is found and used by "
                    + "itself.")
    public record ImportCreate(
            @Doc(schema = "Slug")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Doc(value = "The exporter's subject, or a part of it.", maxLength = 255)
            String subject,

            @Doc(values = {"stream", "service"})
            @NotNull(message = "a type is needed")
            @Pattern(regexp = "stream|service", message = "stream or service")
            String type,

            @Nullable
            @Doc(
                    value = "The subject here; null for the same. $1 and * refer to wildcards of `subject`.",
                    maxLength = 255)
            String localSubject,

            @Doc("Whether the service sees who asks.") Boolean shareConnectionInfo,

            @Doc("Whether message traces come in (streams).")
            Boolean allowTrace,

            @Doc(value = "An account of the same organisation.", id = "acct")
            String remoteAccountId,

            @Doc(value = "A public account nkey (A…).", pattern = "^A[A-Z2-7]{55}$", maxLength = 56)
            @Pattern(regexp = "A[A-Z2-7]{55}", message = "a public account nkey: A and 55 more characters")
            String remotePublicKey,

            @Doc(value = "An offer to this account; creating the import accepts it.", id = "shr")
            String shareId,

            @Doc("An activation JWT that the exporter gave out by hand. Never shown again.")
            @Size(max = 65_536, message = "at most 65536 characters")
            String activationToken) {}

    /** What may be changed. */
    @Schema(input = true, description = "Merge patch.")
    public record ImportPatch(
            @Doc(schema = "Slug") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Doc(value = "The exporter's subject, or a part of it.", maxLength = 255)
            String subject,

            @Nullable
            @Doc(
                    value = "The subject here; null for the same. $1 and * refer to wildcards of `subject`.",
                    maxLength = 255)
            String localSubject,

            @Doc("Whether the service sees who asks.") Boolean shareConnectionInfo,

            @Doc("Whether message traces come in (streams).")
            Boolean allowTrace,

            @Size(max = 65_536, message = "at most 65536 characters")
            String activationToken) {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/accounts/{account}/imports")
    @Endpoint(id = "listImports", summary = "List an imports")
    public Paging.Page<Import> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> {
            accounts.get(scope, account);
            List<ImportEntity> rows = repository.named(scope, "accountId", account, window, name);
            var page = paging.page(window, rows, row -> row.id, row -> row);
            return new Paging.Page<>(imports.views(scope, page.data()), page.page());
        });
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/accounts/{account}/imports")
    @Consumes("application/json")
    @Endpoint(id = "createImport", summary = "Create an import", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Import> create(@PathParam("account") String account, Body<ImportCreate> body) {
        ImportCreate form = body.read();
        newAccounts.awaitKeys(account, _ -> account, form.remoteAccountId());
        return commands.inTransaction(account, scope -> imports.create(scope, account, form))
                .once(body)
                .created("/v1/imports/");
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/imports/{import}")
    @Endpoint(id = "getImport", summary = "Get an import")
    public RestResponse<Import> get(@PathParam("import") String id) {
        return Etags.ok(caller.onResource(id, scope -> imports.view(scope, repository.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.SHARING_WRITE)
    @Path("/imports/{import}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateImport", summary = "Change an import", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<Import> update(
            @PathParam("import") String id, @HeaderParam("If-Match") String ifMatch, Body<ImportPatch> body) {
        ObjectNode raw = body.object();
        ImportPatch patch = body.read();
        return commands.inTransaction(id, scope -> imports.update(scope, id, ifMatch, raw, patch))
                .ok();
    }

    @DELETE
    @Requires(Permission.SHARING_WRITE)
    @Path("/imports/{import}")
    @Endpoint(id = "deleteImport", summary = "Delete an import", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("import") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> imports.delete(scope, id, ifMatch))
                .noContent();
    }
}
