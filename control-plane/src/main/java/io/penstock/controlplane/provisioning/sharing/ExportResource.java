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
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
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
import java.util.ArrayList;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** Exports of accounts. */
@Path("/v1")
@Tag("sharing")
@Produces("application/json")
@RunOnVirtualThread
public class ExportResource {
    private static final String RESPONSE = "singleton|stream|chunked";
    private static final String RESPONSE_RULE = "singleton, stream or chunked";

    private final Caller caller;
    private final AccountRepository accounts;
    private final ExportRepository repository;
    private final Exports exports;
    private final AccountTouch accountTouch;
    private final Commands commands;
    private final Paging paging;

    ExportResource(
            Caller caller,
            AccountRepository accounts,
            ExportRepository repository,
            Exports exports,
            AccountTouch accountTouch,
            Commands commands,
            Paging paging) {
        this.caller = caller;
        this.accounts = accounts;
        this.repository = repository;
        this.exports = exports;
        this.accountTouch = accountTouch;
        this.commands = commands;
        this.paging = paging;
    }

    /** Latency reports of a service. */
    @Schema(input = true)
    public record ServiceLatency(
            @Doc("Percent; 0 only for requests that ask by header.")
            @NotNull(message = "a percentage is needed")
            @Min(value = 0, message = "0 to 100 percent")
            @Max(value = 100, message = "0 to 100 percent")
            Integer sampling,

            @Doc(value = "Where the reports go.", maxLength = 255) @NotNull(message = "a subject is needed")
            String subject) {}

    /** An export as it is shown. */
    @Schema
    public record Export(
            @Doc(id = "exp") String id,
            @Doc(id = "acct") String accountId,
            @Doc(schema = "Slug") String name,

            @Doc(value = "May have wildcards.", maxLength = 255)
            String subject,

            @Doc(values = {"stream", "service"}) String type,
            @Doc(maxLength = 500) String description,

            @Nullable
            @Doc(
                    value = "For services.",
                    values = {"singleton", "stream", "chunked"})
            String responseType,

            @Doc("Whether importers need a share; default true. Without it every account of this Penstock "
                    + "that knows the account's key and the subject can import.")
            boolean tokenRequired,

            @Doc(
                    value = "Which token of the subject, from 1, is the importer's public key; 0 for none.",
                    minimum = 0,
                    maximum = 64)
            int accountTokenPosition,

            @Nullable ServiceLatency serviceLatency,

            @Doc("Whether message traces go on into the account (services).")
            boolean allowTrace,

            boolean advertise,
            long shareCount,
            SyncView sync,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A new export. */
    @Schema(input = true)
    public record ExportCreate(
            @Doc(schema = "Slug")
            @NotNull(message = "a name is needed")
            @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Doc(value = "May have wildcards.", maxLength = 255) @NotNull(message = "a subject is needed")
            String subject,

            @Doc(values = {"stream", "service"})
            @NotNull(message = "a type is needed")
            @Pattern(regexp = "stream|service", message = "stream or service")
            String type,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            @Nullable
            @Doc(
                    value = "For services.",
                    values = {"singleton", "stream", "chunked"})
            @Pattern(regexp = RESPONSE, message = RESPONSE_RULE)
            String responseType,

            @Doc("Whether importers need a share; default true. Without it every account of this Penstock "
                    + "that knows the account's key and the subject can import.")
            Boolean tokenRequired,

            @Doc(
                    value = "Which token of the subject, from 1, is the importer's public key; 0 for none.",
                    minimum = 0,
                    maximum = 64)
            Integer accountTokenPosition,

            @Nullable @Valid ServiceLatency serviceLatency,

            @Doc("Whether message traces go on into the account (services).")
            Boolean allowTrace,

            Boolean advertise) {}

    /** What may be changed. */
    @Schema(input = true, description = "Merge patch. Importers of a subject that is no longer there get nothing.")
    public record ExportPatch(
            @Doc(schema = "Slug") @Pattern(regexp = Names.SLUG, message = Names.SLUG_RULE)
            String name,

            @Doc(value = "May have wildcards.", maxLength = 255)
            String subject,

            @Size(max = 500, message = "at most 500 characters")
            String description,

            @Nullable
            @Doc(
                    value = "For services.",
                    values = {"singleton", "stream", "chunked"})
            @Pattern(regexp = RESPONSE, message = RESPONSE_RULE)
            String responseType,

            @Doc("Whether importers need a share; default true. Without it every account of this Penstock "
                    + "that knows the account's key and the subject can import.")
            Boolean tokenRequired,

            @Doc(
                    value = "Which token of the subject, from 1, is the importer's public key; 0 for none.",
                    minimum = 0,
                    maximum = 64)
            Integer accountTokenPosition,

            @Nullable @Valid ServiceLatency serviceLatency,

            @Doc("Whether message traces go on into the account (services).")
            Boolean allowTrace,

            Boolean advertise) {}

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/accounts/{account}/exports")
    @Endpoint(id = "listExports", summary = "List an exports")
    public Paging.Page<Export> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return caller.onResource(account, scope -> {
            accounts.get(scope, account);
            List<ExportEntity> rows = repository.named(scope, "accountId", account, window, name);
            var page = paging.page(window, rows, row -> row.id, row -> row);
            return new Paging.Page<>(exports.views(page.data()), page.page());
        });
    }

    @POST
    @Requires(Permission.SHARING_WRITE)
    @Path("/accounts/{account}/exports")
    @Consumes("application/json")
    @Endpoint(id = "createExport", summary = "Create an export", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<Export> create(@PathParam("account") String account, Body<ExportCreate> body) {
        ExportCreate form = body.read();
        return commands.inTransaction(account, scope -> exports.create(scope, account, form))
                .once(body)
                .created("/v1/exports/");
    }

    @GET
    @Requires(Permission.SHARING_READ)
    @Path("/exports/{export}")
    @Endpoint(id = "getExport", summary = "Get an export")
    public RestResponse<Export> get(@PathParam("export") String id) {
        return Etags.ok(caller.onResource(id, scope -> exports.view(repository.get(scope, id))));
    }

    @PATCH
    @Requires(Permission.SHARING_WRITE)
    @Path("/exports/{export}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateExport", summary = "Change an export", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<Export> update(
            @PathParam("export") String id, @HeaderParam("If-Match") String ifMatch, Body<ExportPatch> body) {
        ObjectNode raw = body.object();
        ExportPatch patch = body.read();
        return commands.inTransaction(id, scope -> exports.update(scope, id, ifMatch, raw, patch))
                .ok();
    }

    @DELETE
    @Requires(Permission.SHARING_WRITE)
    @Path("/exports/{export}")
    @Endpoint(id = "deleteExport", summary = "Delete an export", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<Object> delete(@PathParam("export") String id, @HeaderParam("If-Match") String ifMatch) {
        List<AccountTouch.Importer> importers = new ArrayList<>();
        return commands.inTransaction(id, scope -> exports.delete(scope, id, ifMatch, importers))
                .then(_ -> accountTouch.importers(importers))
                .noContent();
    }
}
