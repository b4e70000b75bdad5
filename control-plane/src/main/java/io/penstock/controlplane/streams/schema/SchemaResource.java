package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchema;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySubjectVersion;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryVersion;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.schema.SchemaType;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.stream.Stream;

/** The registry's schemas by id. */
@Path(RegistryPaths.BASE)
@Tag("schemas")
@Produces({"application/json", RegistryBodies.V1_JSON, RegistryBodies.ANY_VERSION_JSON})
@RunOnVirtualThread
public class SchemaResource {
    private static final int MAX_LISTED = 1_000;

    private final RegistryViews views;
    private final SchemaVersions versions;

    SchemaResource(RegistryViews views, SchemaVersions versions) {
        this.views = views;
        this.versions = versions;
    }

    @GET
    @Path("/schemas")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(
            id = "listRegistrySchemas",
            summary = "List up to 1,000 versions with their schemas",
            parameters = {"RegistryOffset", "RegistryLimit"})
    @Returns(schema = "RegistryVersions")
    public List<RegistryVersion> list(
            @PathParam("account") String account,
            @QueryParam("subjectPrefix") String prefix,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @QueryParam("latestOnly") boolean latestOnly,
            @Context UriInfo uri) {
        RegistryViews.Slice slice = RegistryViews.Slice.of(uri);
        int limit = Math.min(slice.limit(), MAX_LISTED);
        List<Row> rows = views.read(
                account,
                () -> versions.page(account, RegistryViews.prefix(prefix), deleted, latestOnly, slice.offset(), limit));
        return views.versions(account, rows);
    }

    @GET
    @Path("/schemas/types")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "listRegistryTypes", summary = "List the schema types")
    @Returns(schema = "RegistryNames")
    public List<SchemaType> types(@PathParam("account") String account) {
        return views.read(account, () -> List.of(SchemaType.values()));
    }

    @GET
    @Path("/schemas/ids/{id}")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistrySchema", summary = "Get a schema by its id")
    public RegistrySchema get(
            @PathParam("account") String account,
            @PathParam("id") String id,
            @QueryParam("format") @Doc(RegistryBodies.FORMAT) String format) {
        return views.schema(account, number(id), format);
    }

    @GET
    @Path("/schemas/ids/{id}/schema")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "getRegistrySchemaText", summary = "Get a schema's text by its id")
    @Returns(schema = "RegistryText")
    public String text(
            @PathParam("account") String account,
            @PathParam("id") String id,
            @QueryParam("format") @Doc(RegistryBodies.FORMAT) String format) {
        return get(account, id, format).schema();
    }

    @GET
    @Path("/schemas/ids/{id}/subjects")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(
            id = "listRegistrySchemaSubjects",
            summary = "List the names that have a schema",
            parameters = {"RegistryOffset", "RegistryLimit"})
    @Returns(schema = "RegistryNames")
    public List<String> names(
            @PathParam("account") String account,
            @PathParam("id") String id,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @Context UriInfo uri) {
        return views.list(
                account, uri, () -> users(account, id, deleted).map(Row::name).distinct());
    }

    @GET
    @Path("/schemas/ids/{id}/versions")
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(
            id = "listRegistrySchemaVersions",
            summary = "List the versions that have a schema",
            parameters = {"RegistryOffset", "RegistryLimit"})
    @Returns(schema = "RegistrySubjectVersions")
    public List<RegistrySubjectVersion> versions(
            @PathParam("account") String account,
            @PathParam("id") String id,
            @QueryParam("deleted") @Doc("Includes deleted versions.") boolean deleted,
            @Context UriInfo uri) {
        return views.list(
                account,
                uri,
                () -> users(account, id, deleted).map(row -> new RegistrySubjectVersion(row.name(), row.version())));
    }

    private Stream<Row> users(String account, String id, boolean deleted) {
        List<Row> rows = versions.ofId(account, number(id));
        if (rows.isEmpty()) {
            throw RegistryViews.unknownId();
        }
        return rows.stream().filter(row -> deleted || !row.deleted());
    }

    private static int number(String id) {
        return RegistryInput.number(id).orElseThrow(RegistryViews::unknownId);
    }
}
