package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.edge.EdgeSiteStates;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The latest samples of a project's accounts, for the tenant's Prometheus. A scrape asks nothing of the broker. */
@Path("/v1/projects/{project}/openmetrics")
@Tag("history")
@RunOnVirtualThread
public class OpenMetricsResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final ProjectRepository projects;
    private final AccountRepository accounts;
    private final SampleStore store;
    private final Samples samples;
    private final EdgeSiteStates sites;
    private final Clock clock;

    private record Scraped(Scope scope, List<AccountEntity> accounts) {}

    OpenMetricsResource(
            RequestInfo request,
            Tenancy tenancy,
            ProjectRepository projects,
            AccountRepository accounts,
            SampleStore store,
            Samples samples,
            EdgeSiteStates sites,
            Clock clock) {
        this.samples = samples;
        this.sites = sites;
        this.request = request;
        this.tenancy = tenancy;
        this.projects = projects;
        this.accounts = accounts;
        this.store = store;
        this.clock = clock;
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Endpoint(
            id = "scrapeProject",
            summary = "Read the latest samples of a project as OpenMetrics",
            description =
                    "Streams are included with `streams:read`, consumers with `consumers:read`, and edge sites with `credentials:read`.")
    @Returns(media = "application/openmetrics-text")
    public Response scrape(@PathParam("project") String project) {
        Scraped scraped = tenancy.onResource(request.principal(), project, scope -> {
            projects.get(scope, project);
            request.authorize(scope);
            return new Scraped(scope, accounts.list("projectId = ?1 and deletedAt is null order by id", project));
        });
        Scope scope = scraped.scope();
        Exposition exposition = new Exposition(
                scraped.accounts().size(),
                scope.rights().allows(Permission.STREAMS_READ, project),
                scope.rights().allows(Permission.CONSUMERS_READ, project));
        for (AccountEntity account : scraped.accounts()) {
            Optional<StoredSample> latest = tenancy.runAs(scope.orgId(), _ -> store.find(account.id));
            Map<String, Boolean> linked = scope.rights().allows(Permission.CREDENTIALS_READ, project)
                    ? tenancy.runAs(scope.orgId(), _ -> sites.lastSeenConnected(account.id))
                    : Map.of();
            exposition.add(account.id, account.name, latest, linked, clock.instant());
            // The lag of a client that hangs grows without any traffic.
            if (latest.filter(StoredSample::idle)
                    .map(idle -> idle.snapshot().account().connections())
                    .filter(open -> open > 0)
                    .isPresent()) {
                samples.wake(scope.orgId(), account.id);
            }
        }
        return Response.ok(exposition.text(), Exposition.CONTENT_TYPE).build();
    }
}
