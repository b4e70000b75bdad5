package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.schema.RegistryBodies.SchemaSummary;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;

/** The overview of a registry, which Confluent's API lacks. */
@Path("/v1/accounts/{account}/schemas")
@Tag("schemas")
@Produces("application/json")
@RunOnVirtualThread
public class SchemaSummaryResource {
    private final RegistryViews views;
    private final SchemaVersions versions;
    private final SettingRows settings;
    private final Paging paging;

    SchemaSummaryResource(RegistryViews views, SchemaVersions versions, SettingRows settings, Paging paging) {
        this.views = views;
        this.versions = versions;
        this.settings = settings;
        this.paging = paging;
    }

    @GET
    @Requires(Permission.SCHEMAS_READ)
    @Endpoint(id = "listSchemas", summary = "List schema names with their latest versions and bound streams")
    public Paging.Page<SchemaSummary> list(
            @PathParam("account") String account,
            @QueryParam("q") @Doc("A part of the name, in any case.") String part,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<SchemaSummary> rows = views.read(
                account,
                () -> versions.summaries(
                        account,
                        part == null ? "" : part.strip(),
                        settings.effective(account, SettingRows.ACCOUNT).level(),
                        window));
        return paging.page(window, rows, SchemaSummary::name, row -> row);
    }
}
