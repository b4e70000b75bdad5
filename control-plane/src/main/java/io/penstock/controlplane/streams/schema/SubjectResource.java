package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchemaInput;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryVersion;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;

/** The registry's schema names, which Confluent's API calls subjects, and their versions. */
@Path(RegistryPaths.BASE)
@Tag("schemas")
@Produces({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
@RunOnVirtualThread
public class SubjectResource {
    private static final String WAITS = "Answers once the bound streams have the version, or with 503 after 5 s.";

    private final AccountAccess access;
    private final RegistryViews views;
    private final SchemaVersions versions;
    private final SchemaWork work;
    private final Candidates candidates;
    private final Registrations registrations;
    private final Deletions deletions;
    private final BindingQueue queue;

    SubjectResource(
            AccountAccess access,
            RegistryViews views,
            SchemaVersions versions,
            SchemaWork work,
            Candidates candidates,
            Registrations registrations,
            Deletions deletions,
            BindingQueue queue) {
        this.access = access;
        this.views = views;
        this.versions = versions;
        this.work = work;
        this.candidates = candidates;
        this.registrations = registrations;
        this.deletions = deletions;
        this.queue = queue;
    }

    @GET
    @Path("/subjects")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(
            id = "listRegistrySubjects",
            summary = "List schema names",
            parameters = {"RegistryOffset", "RegistryLimit"})
    @Returns(schema = "RegistryNames")
    public List<String> names(
            @PathParam("account") String account,
            @QueryParam("subjectPrefix") String prefix,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @QueryParam("deletedOnly") boolean deletedOnly,
            @Context UriInfo uri) {
        return views.list(
                account,
                uri,
                () ->
                        versions
                                .names(account, RegistryViews.prefix(prefix), !deletedOnly, deleted || deletedOnly)
                                .stream());
    }

    @POST
    @Path("/subjects/{subject}")
    @Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "lookUpSchema", summary = "Find the version that has a schema", description = WAITS)
    public RegistryVersion lookUp(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @QueryParam("format") @Doc(RegistryBodies.FORMAT) String format,
            Body<RegistrySchemaInput> body) {
        String name = RegistryInput.name(subject);
        RegistrySchemaInput input = body.read();
        Scope caller = access.require(account, (scope, _) -> {
            versions.require(account, name, RegistryInput.LATEST, deleted);
            return scope;
        });
        Row row = work.inTurn(caller, () -> candidates.parse(caller, account, name, input, deleted))
                .matches(deleted)
                .findFirst()
                .orElseThrow(
                        () -> RegistryError.SCHEMA_NOT_FOUND.because("No version of '" + name + "' has this schema."));
        queue.requireDelivered(caller.orgId(), account, row);
        return views.version(account, row, format);
    }

    @DELETE
    @Path("/subjects/{subject}")
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "deleteRegistrySubject", summary = "Delete all versions of a schema name, and its settings")
    @Returns(schema = "RegistryNumbers")
    public List<Integer> deleteName(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("permanent") @Doc("Removes for good what is deleted already.") boolean permanent) {
        return deletions.deleteName(account, RegistryInput.name(subject), permanent);
    }

    @GET
    @Path("/subjects/{subject}/versions")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(
            id = "listRegistryVersions",
            summary = "List the version numbers of a schema name",
            parameters = {"RegistryOffset", "RegistryLimit"})
    @Returns(schema = "RegistryNumbers")
    public List<Integer> numbers(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @QueryParam("deletedOnly") boolean deletedOnly,
            @Context UriInfo uri) {
        return views.list(
                account,
                uri,
                () -> versions.require(account, RegistryInput.name(subject), deleted || deletedOnly).stream()
                        .filter(row -> row.deleted() || !deletedOnly)
                        .map(Row::version));
    }

    @POST
    @Path("/subjects/{subject}/versions")
    @Consumes({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(
            id = "registerSchema",
            summary = "Register a schema",
            description = "A repeat returns the same version. An incompatible schema gets 409. " + WAITS)
    public RegistryVersion register(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @QueryParam("format") @Doc(RegistryBodies.FORMAT) String format,
            Body<RegistrySchemaInput> body) {
        Scope caller = access.require(account);
        Row row = registrations.register(caller, account, RegistryInput.name(subject), body.read());
        queue.requireDelivered(caller.orgId(), account, row);
        return views.version(account, row, format);
    }

    @GET
    @Path("/subjects/{subject}/versions/{version}")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistryVersion", summary = "Get a version by its number, or `latest`")
    public RegistryVersion get(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @PathParam("version") String version,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @QueryParam("format") @Doc(RegistryBodies.FORMAT) String format) {
        Scope caller = access.require(account);
        Row row = views.read(account, () -> row(account, subject, version, deleted));
        if (RegistryInput.version(version) == RegistryInput.LATEST) {
            // Serializers publish with the latest version, but readers must get it while a stream is down.
            queue.sendChanges(caller.orgId(), account, row.name());
        }
        return views.version(account, row, format);
    }

    @GET
    @Path("/subjects/{subject}/versions/{version}/schema")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistryVersionText", summary = "Get a version's text")
    @Returns(schema = "RegistryText")
    public String text(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @PathParam("version") String version,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @QueryParam("format") @Doc(RegistryBodies.FORMAT) String format) {
        return get(account, subject, version, deleted, format).schema();
    }

    @GET
    @Path("/subjects/{subject}/versions/{version}/referencedby")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(
            id = "listRegistryReferrers",
            summary = "List the ids of the schemas that refer to a version",
            parameters = {"RegistryOffset", "RegistryLimit"})
    @Returns(schema = "RegistryNumbers")
    public List<Integer> referrers(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @PathParam("version") String version,
            @Context UriInfo uri) {
        return views.list(
                account,
                uri,
                () -> versions.referringTo(account, List.of(row(account, subject, version, false))).stream()
                        .filter(row -> !row.deleted())
                        .map(Row::id)
                        .distinct()
                        .sorted());
    }

    @DELETE
    @Path("/subjects/{subject}/versions/{version}")
    @Requires(Permission.SCHEMAS_WRITE)
    @Endpoint(id = "deleteRegistryVersion", summary = "Delete a version")
    @Returns(schema = "RegistryNumber")
    public int deleteVersion(
            @PathParam("account") String account,
            @PathParam("subject") @Doc("A schema name.") String subject,
            @PathParam("version") String version,
            @QueryParam("permanent") @Doc("Removes for good what is deleted already.") boolean permanent) {
        return deletions.deleteVersion(account, RegistryInput.name(subject), RegistryInput.version(version), permanent);
    }

    private Row row(String account, String subject, String version, boolean deleted) {
        return versions.require(account, RegistryInput.name(subject), RegistryInput.version(version), deleted);
    }
}
