package io.penstock.controlplane.activity.edge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.credential.SiteUsers;
import io.penstock.controlplane.streams.stream.ExternalSources;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.inject.Inject;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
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
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Edge sites. A site's credential is issued and rotated like any other, for the user in {@code user_id}. */
@Path("/v1")
@Produces("application/json")
@RunOnVirtualThread
public class EdgeSiteResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final AccountAccess access;
    private final EdgeSiteRepository rows;
    private final EdgeSites sites;
    private final SiteViews views;
    private final SiteStatuses statuses;
    private final SiteUsers users;
    private final ExternalSources sources;
    private final Commands commands;
    private final DryRuns dryRuns;
    private final Idempotency idempotency;
    private final Paging paging;
    private final Bodies bodies;

    @Inject
    EdgeSiteResource(
            RequestInfo request,
            Tenancy tenancy,
            AccountAccess access,
            EdgeSiteRepository rows,
            EdgeSites sites,
            SiteViews views,
            SiteStatuses statuses,
            SiteUsers users,
            ExternalSources sources,
            Commands commands,
            DryRuns dryRuns,
            Idempotency idempotency,
            Paging paging,
            Bodies bodies) {
        this.request = request;
        this.tenancy = tenancy;
        this.access = access;
        this.rows = rows;
        this.sites = sites;
        this.views = views;
        this.statuses = statuses;
        this.users = users;
        this.sources = sources;
        this.commands = commands;
        this.dryRuns = dryRuns;
        this.idempotency = idempotency;
        this.paging = paging;
        this.bodies = bodies;
    }

    /** A new site. */
    public record EdgeSiteCreate(
            @NotNull(message = "a name is needed") String name,

            @Pattern(regexp = SiteFiles.DOMAIN, message = SiteFiles.DOMAIN_RULE)
            String domain,

            String region,
            String signingKeyGroupId,
            List<EdgeStream> edgeStreams) {}

    /** What may be changed. */
    public record EdgeSitePatch(String name, String region, List<EdgeStream> edgeStreams) {}

    /** An edge stream, and the stream here that is to copy it. Without subjects it is one that the site has already. */
    public record CollectRequest(
            @NotNull(message = "the name of the stream at the edge is needed")
            String edgeStream,

            List<String> subjects,
            String stream) {}

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/accounts/{account}/edge-sites")
    public Paging.Page<SiteViews.EdgeSite> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return access.require(
                account,
                Permission.CREDENTIALS_READ,
                (scope, _) -> paging.page(
                        window,
                        rows.named(scope, "accountId", account, window, name),
                        row -> row.id,
                        row -> views.site(scope, row)));
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/accounts/{account}/edge-site-statuses")
    public Paging.Page<SiteStatuses.Status> statuses(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        Paging.Page<EdgeSiteEntity> page = access.require(
                account,
                Permission.CREDENTIALS_READ,
                (scope, _) -> paging.page(
                        window, rows.window(scope, "accountId", account, window), row -> row.id, row -> row));
        return new Paging.Page<>(statuses.of(page.data()), page.page());
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/accounts/{account}/edge-sites")
    @Consumes("application/json")
    public Response create(@PathParam("account") String account, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        EdgeSiteCreate form = bodies.read(body, EdgeSiteCreate.class);
        return commands.create(account, dryRun, body, EdgeSites.PATH, scope -> sites.create(scope, account, form));
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/edge-sites/{site}")
    public Response get(@PathParam("site") String id) {
        return Etags.answer(on(id, scope -> views.site(scope, sites.get(scope, id))));
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/edge-sites/{site}/status")
    public SiteStatuses.Status status(@PathParam("site") String id) {
        EdgeSiteEntity site = on(id, scope -> sites.get(scope, id));
        return statuses.of(List.of(site)).getFirst();
    }

    @PATCH
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/edge-sites/{site}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("site") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ObjectNode raw = bodies.object(body);
        EdgeSitePatch given = bodies.read(body, EdgeSitePatch.class);
        EdgeSitePatch patch =
                raw.path("edge_streams").isNull() ? new EdgeSitePatch(given.name(), given.region(), List.of()) : given;
        return commands.update(
                id,
                dryRun,
                scope -> sites.update(
                        scope,
                        sites.current(scope, id, ifMatch),
                        patch,
                        raw.path("region").isNull()));
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/edge-sites/{site}/actions/collect")
    @Consumes("application/json")
    public Response collect(@PathParam("site") String id, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        CollectRequest form = bodies.read(body, CollectRequest.class);
        String stream = form.stream() == null ? form.edgeStream() : form.stream();
        Function<Scope, Outcome<SiteViews.EdgeSite>> note = scope -> {
            EdgeSiteEntity site = sites.get(scope, id);
            return sites.update(scope, site, new EdgeSitePatch(null, null, withStream(site, form)), false);
        };
        EdgeSiteEntity site = on(id, scope -> sites.get(scope, id));
        withStream(site, form);
        if (!Names.isBrokerName(stream)) {
            throw ProblemException.invalidField(ErrorCode.VALIDATION_FAILED, "stream", "pattern", Names.BROKER_RULE);
        }
        String prefix = SiteFiles.apiPrefix(site.domain);
        if (dryRun) {
            sources.add(site.accountId, stream, form.edgeStream(), prefix, true);
            return Response.ok(dryRuns.of(id, note)).build();
        }
        return idempotency.once(body, () -> {
            sources.add(site.accountId, stream, form.edgeStream(), prefix, false);
            SiteViews.EdgeSite after = on(id, note).after();
            return new Idempotency.Answer(200, after, after, after.etag(), null);
        });
    }

    private static List<EdgeStream> withStream(EdgeSiteEntity site, CollectRequest form) {
        List<EdgeStream> streams = new ArrayList<>(EdgeStream.read(site.edgeStreams));
        int known = streams.stream().map(EdgeStream::name).toList().indexOf(form.edgeStream());
        if (known < 0) {
            streams.add(new EdgeStream(form.edgeStream(), form.subjects()));
        } else if (form.subjects() != null) {
            streams.set(known, new EdgeStream(form.edgeStream(), form.subjects()));
        }
        EdgeStream.check(streams, "edge_stream", "subjects");
        return streams;
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/edge-sites/{site}/edge-streams/{edge_stream}")
    public Response stopCollecting(
            @PathParam("site") String id,
            @PathParam("edge_stream") String name,
            @QueryParam("dry_run") boolean dryRun) {
        EdgeSiteEntity site = on(id, scope -> sites.get(scope, id));
        long streams = sources.remove(site.accountId, SiteFiles.apiPrefix(site.domain), name::equals, dryRun);
        if (streams == 0
                && EdgeStream.read(site.edgeStreams).stream()
                        .noneMatch(one -> one.name().equals(name))) {
            throw ProblemException.notFound();
        }
        return commands.delete(id, dryRun, scope -> {
            EdgeSiteEntity now = sites.get(scope, id);
            List<EdgeStream> kept = EdgeStream.read(now.edgeStreams).stream()
                    .filter(one -> !one.name().equals(name))
                    .toList();
            return sites.update(scope, now, new EdgeSitePatch(null, null, kept), false)
                    .affecting(Map.of("streams", streams));
        });
    }

    @DELETE
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/edge-sites/{site}")
    public Response delete(
            @PathParam("site") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("remove_sources") boolean removeSources,
            @QueryParam("dry_run") boolean dryRun) {
        SiteViews.EdgeSite site = on(id, scope -> {
            EdgeSiteEntity row = sites.current(scope, id, ifMatch);
            return views.site(removeSources ? scope.require(Permission.STREAMS_WRITE) : scope, row);
        });
        if (dryRun) {
            if (removeSources) {
                sources.remove(site.accountId(), site.apiPrefix(), _ -> true, true);
            }
            return Response.ok(dryRuns.view(Outcome.deleted(site)
                            .warning(
                                    "The site's credentials are revoked. What it has not sent yet stays at the site.")))
                    .build();
        }
        int revoked = users.revoke(site.accountId(), site.userId());
        if (removeSources) {
            sources.remove(site.accountId(), site.apiPrefix(), _ -> true, false);
        }
        on(id, scope -> {
            sites.delete(scope, id, revoked);
            return null;
        });
        return Response.noContent().build();
    }

    private <T> T on(String id, Function<Scope, T> work) {
        return tenancy.onResource(request.principal(), id, work);
    }
}
