package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.message.Slots;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountRegions;
import io.penstock.controlplane.tenants.plan.Restriction;
import io.penstock.controlplane.tenants.project.DefaultReplicas;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.controlplane.tenants.transfer.WholeAccount;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** All streams and buckets of an account as one file. */
@Path("/v1/accounts/{account}/data")
@Tag("accounts")
@RunOnVirtualThread
@WholeAccount
public class AccountDataResource {
    private static final String STREAMS =
            "Only these, separated by commas. A name may end in `*`. A bucket is " + "`KV_<bucket>` or `OBJ_<bucket>`.";
    private static final String EXCEPT = "Not these; written like `streams`.";

    private final AccountAccess access;
    private final StreamAccess streams;
    private final AccountExports exports;
    private final ExportAllowance allowance;
    private final AccountImports imports;
    private final Regions regions;
    private final AccountRegions accountRegions;
    private final DefaultReplicas defaultReplicas;
    private final Slots slots;
    private final RoutingContext routing;

    AccountDataResource(
            AccountAccess access,
            StreamAccess streams,
            AccountExports exports,
            ExportAllowance allowance,
            AccountImports imports,
            Regions regions,
            AccountRegions accountRegions,
            DefaultReplicas defaultReplicas,
            Slots slots,
            RoutingContext routing) {
        this.access = access;
        this.streams = streams;
        this.exports = exports;
        this.allowance = allowance;
        this.imports = imports;
        this.regions = regions;
        this.accountRegions = accountRegions;
        this.defaultReplicas = defaultReplicas;
        this.slots = slots;
        this.routing = routing;
    }

    /** What an export would hold now. */
    @Schema
    public record AccountDataSummary(
            @Doc("Buckets included.") long streams,
            long consumers,
            @Doc(pattern = "^[0-9]+$") String messages,

            @Doc("What the messages take in their streams. The file is compressed.")
            long bytes,

            List<OmittedStream> leftOut,

            @Nullable @Doc("Set if the export may use up an allowance of the month.")
            String warning) {}

    /** A stream that an export does not hold. */
    @Schema
    public record OmittedStream(String name, String reason) {}

    /** An import after which every stream of the file is in the account. */
    @Schema
    public record AccountImport(List<ImportedStream> streams) {}

    /** What an import has done with one stream. */
    @Schema
    public record ImportedStream(
            String name,

            @Doc(values = {"imported", "already_imported", "skipped", "failed", "not_reached"})
            String result,

            @Nullable @Doc("Why it was skipped or has failed.")
            String reason,

            @Nullable @Doc(value = "What the imported stream has now.", pattern = "^[0-9]+$")
            String messages,

            @Nullable Long consumers,

            @Doc("How it differs from the exported stream, or what it waits for.")
            List<String> notes) {}

    @GET
    @Path("/summary")
    @Requires(Permission.MESSAGES_READ)
    @Produces("application/json")
    @Endpoint(
            id = "getAccountDataSummary",
            summary = "See what an export of an account would hold",
            description = "It needs the export's permissions, and is refused when the export would be.")
    public AccountDataSummary summary(
            @PathParam("account") String account,
            @QueryParam("streams") @Doc(STREAMS) String only,
            @QueryParam("except") @Doc(EXCEPT) String except) {
        ExportPlan plan = plan(access.require(account).orgId(), account, Selection.of(only, except), _ -> List.of());
        List<ExportPlan.Part> parts = plan.parts();
        return new AccountDataSummary(
                parts.size(),
                parts.stream().mapToLong(part -> part.stream().consumerCount()).sum(),
                Long.toString(parts.stream()
                        .mapToLong(part -> part.stream().messages())
                        .sum()),
                plan.bytes(),
                plan.leftOut(),
                checkAllowance(account, plan).orElse(null));
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(
            id = "exportAccountData",
            summary = "Export an account's streams and buckets",
            description = "A ZIP file with each stream's configuration, messages and consumers, in folders that `nats "
                    + "backup restore` reads. It is streamed and needs no room in the account. It gets 409 if the "
                    + "month's allowances may not suffice. If it fails on the way, the connection is cut and the audit log says why. Also needs `streams:read` and `consumers:read`, "
                    + "and for buckets `kv:read` and `objects:read`.")
    @Returns(media = "application/zip")
    public void export(
            @PathParam("account") String account,
            @QueryParam("streams") @Doc(STREAMS) String only,
            @QueryParam("except") @Doc(EXCEPT) String except) {
        String org = access.require(account).orgId();
        slots.runInTurn(Slots.Kind.ACCOUNT_DATA, org, Transfer.of(routing), () -> {
            ExportPlan plan =
                    plan(org, account, Selection.of(only, except), stream -> exports.consumers(account, stream));
            var _ = checkAllowance(account, plan);
            exports.send(org, account, plan, routing);
        });
    }

    private Optional<String> checkAllowance(String account, ExportPlan plan) {
        boolean disconnected = access.require(account, (_, row) -> Restriction.STOP_ALL.isNamedBy(row.restriction));
        return allowance.check(access.require(account).orgId(), plan.bytes(), disconnected);
    }

    private ExportPlan plan(
            String org, String account, Selection selection, Function<String, List<JsonNode>> consumers) {
        // The plan's refusals name streams.
        access.require(account, (scope, _) -> DataRights.requireRead(scope, List.of()));
        ExportPlan plan = new ExportPlan(streams.inventory(org, account), selection, consumers);
        access.require(account, (scope, _) -> DataRights.requireRead(scope, plan.entries()));
        return plan;
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Produces("application/json")
    @Endpoint(
            id = "importAccountData",
            summary = "Import an account's export",
            description = "The body is the file as it was downloaded. Streams whose names are free are added, and "
                    + "nothing is overwritten, so the call can be repeated. It gets 409 if a stream was skipped or refused, "
                    + "and 422 if the file is damaged; `params.streams` then says what was done. Also needs "
                    + "`streams:write` and `consumers:write`, and for buckets `kv:write` and `objects:write`.")
    public AccountImport importFile(
            @PathParam("account") String account,
            @QueryParam("replicas")
                    @Doc(value = "For every stream, in place of its own number.", minimum = 1, maximum = 5)
                    Integer replicas,
            InputStream file) {
        String org = access.require(account, (scope, _) -> DataRights.requireWrite(scope, List.of()))
                .orgId();
        if (replicas != null && (replicas < 1 || replicas > defaultReplicas.most())) {
            throw ProblemException.invalidQuery("replicas", "from 1 to " + defaultReplicas.most());
        }
        List<String> open = regions.several()
                ? access.require(account, (_, row) -> Regions.names(accountRegions.open(row)))
                : List.of();
        ImportRules.Target target = new ImportRules.Target(account, open, defaultReplicas.most(), replicas);
        Transfer transfer = Transfer.of(routing);
        return slots.inTurn(
                Slots.Kind.ACCOUNT_DATA, org, transfer, () -> imports.run(org, target, Pace.of(file, transfer)));
    }
}
