package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.schema.Candidates.Candidate;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryCompatibility;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchemaInput;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.util.List;
import java.util.function.Function;

/** Tests a schema against registered versions without registering it. */
@Path(RegistryPaths.BASE)
@Tag("schemas")
@Produces({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
@Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
@RunOnVirtualThread
public class CompatibilityResource {
    private final AccountAccess access;
    private final SchemaVersions versions;
    private final SchemaWork work;
    private final Candidates candidates;

    CompatibilityResource(AccountAccess access, SchemaVersions versions, SchemaWork work, Candidates candidates) {
        this.access = access;
        this.versions = versions;
        this.work = work;
        this.candidates = candidates;
    }

    @POST
    @Path("/compatibility/subjects/{subject}/versions")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "checkSchemaCompatibility", summary = "Test whether a schema may be the next version")
    public RegistryCompatibility withName(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("compatibility") @Doc("A level to use instead of the name's.") String level,
            @QueryParam("compatibilityPolicy") @Doc("A policy to use instead of the name's.") String policy,
            Body<RegistrySchemaInput> body) {
        return check(
                account,
                RegistryInput.name(subject),
                body.read(),
                Settings.ofCompatibility(level, policy),
                candidate -> candidate.basis().living());
    }

    @POST
    @Path("/compatibility/subjects/{subject}/versions/{version}")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "checkVersionCompatibility", summary = "Test a schema against one version")
    public RegistryCompatibility withVersion(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @PathParam("version") String version,
            Body<RegistrySchemaInput> body) {
        String name = RegistryInput.name(subject);
        int number = RegistryInput.version(version);
        List<Row> one = access.require(
                account,
                (_, _) -> number == RegistryInput.LATEST
                        ? versions.find(account, name, number, false).stream().toList()
                        : List.of(versions.require(account, name, number, false)));
        return check(account, name, body.read(), Settings.UNSET, _ -> one);
    }

    private RegistryCompatibility check(
            String account,
            String name,
            RegistrySchemaInput input,
            Settings given,
            Function<Candidate, List<Row>> earlier) {
        Scope caller = access.require(account, Permission.SCHEMAS_READ);
        return work.inTurn(caller, () -> {
            Candidate candidate = candidates.parse(caller, account, name, input, false);
            List<String> reasons = candidates.objections(
                    caller,
                    candidate,
                    earlier.apply(candidate),
                    given.orElse(candidate.basis().settings()));
            return new RegistryCompatibility(reasons.isEmpty(), reasons, List.of());
        });
    }
}
