package io.penstock.controlplane.activity.edge;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.provisioning.credential.SiteUsers;
import io.penstock.controlplane.streams.stream.ExternalSources;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.UriInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** Edge sites. A site's credential is issued and rotated like any other, for the user in {@code user_id}. */
@Path("/v1")
@Tag("edge-sites")
@Produces("application/json")
@RunOnVirtualThread
public class EdgeSiteResource {
    private final Caller caller;
    private final AccountAccess access;
    private final EdgeSiteRepository rows;
    private final EdgeSites sites;
    private final SiteViews views;
    private final SiteStatuses statuses;
    private final SiteUsers users;
    private final ExternalSources sources;
    private final Commands commands;
    private final Paging paging;

    @Inject
    EdgeSiteResource(
            Caller caller,
            AccountAccess access,
            EdgeSiteRepository rows,
            EdgeSites sites,
            SiteViews views,
            SiteStatuses statuses,
            SiteUsers users,
            ExternalSources sources,
            Commands commands,
            Paging paging) {
        this.caller = caller;
        this.access = access;
        this.rows = rows;
        this.sites = sites;
        this.views = views;
        this.statuses = statuses;
        this.users = users;
        this.sources = sources;
        this.commands = commands;
        this.paging = paging;
    }

    /** A new site. */
    @Schema(input = true)
    public record EdgeSiteCreate(
            @Doc(value = "Any text on one line, unique in the account.", minLength = 1, maxLength = 100)
            @NotNull(message = "a name is needed")
            String name,

            @Doc(
                    value = "Made from the name when left out. It cannot be changed.",
                    pattern = "^[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?$",
                    maxLength = 40,
                    examples = "shop-1")
            @Pattern(regexp = SiteFiles.DOMAIN, message = SiteFiles.DOMAIN_RULE)
            String domain,

            @Nullable @Doc("The region that the site dials; null is the account's home region.")
            String region,

            @Doc(
                    value = "A group that allows only leaf connections. Left out: the account's group `edge-sites`, "
                            + "which starts with the permissions of `default`.",
                    id = "skg")
            String signingKeyGroupId,

            @Doc(
                    value = "Streams on the site's server. The configuration keeps their subjects off the link.",
                    maxItems = 32)
            List<EdgeStream> edgeStreams) {}

    /** What may be changed. */
    @Schema(input = true)
    public record EdgeSitePatch(
            @Doc(value = "Any text on one line, unique in the account.", minLength = 1, maxLength = 100)
            String name,

            @Nullable @Doc("The region that the site dials; null is the account's home region.")
            String region,

            @Nullable
            @Doc(
                    value = "Streams on the site's server. The configuration keeps their subjects off the link.",
                    maxItems = 32)
            List<EdgeStream> edgeStreams) {}

    /** An edge stream, and the stream here that is to copy it. Without subjects it is one that the site has already. */
    @Schema(input = true)
    public record CollectRequest(
            @Doc(value = "The stream at the site.", minLength = 1, maxLength = 255)
            @NotNull(message = "the name of the stream at the edge is needed")
            String edgeStream,

            @Doc(
                    value = "Its subjects; may be left out for an edge stream that the site has.",
                    minItems = 1,
                    maxItems = 32,
                    maxLength = 255)
            List<String> subjects,

            @Doc(value = "The stream here; by default of the same name.", minLength = 1, maxLength = 255)
            String stream) {}

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/accounts/{account}/edge-sites")
    @Endpoint(id = "listEdgeSites", summary = "List edge sites")
    public Paging.Page<SiteViews.EdgeSite> list(
            @PathParam("account") String account, @QueryParam("filter[name]") String name, @Context UriInfo uri) {
        Window window = paging.window(uri);
        return access.require(
                account,
                (scope, _) -> paging.page(
                        window,
                        rows.named(scope, "accountId", account, window, name),
                        row -> row.id,
                        row -> views.site(scope, row)));
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/accounts/{account}/edge-site-statuses")
    @Endpoint(id = "listEdgeSiteStatuses", summary = "List the state of edge sites")
    public Paging.Page<SiteStatuses.Status> statuses(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        Paging.Page<EdgeSiteEntity> page = access.require(
                account,
                (scope, _) -> paging.page(
                        window, rows.window(scope, "accountId", account, window), row -> row.id, row -> row));
        return new Paging.Page<>(statuses.of(page.data()), page.page());
    }

    @POST
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/accounts/{account}/edge-sites")
    @Consumes("application/json")
    @Endpoint(
            id = "createEdgeSite",
            summary = "Create an edge site and its user",
            description = "Get its credential from `/v1/users/{user_id}/actions/issue`. An account has as many "
                    + "sites as its limit `leaf_nodes`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<SiteViews.EdgeSite> create(@PathParam("account") String account, Body<EdgeSiteCreate> body) {
        EdgeSiteCreate form = body.read();
        return commands.inTransaction(account, scope -> sites.create(scope, account, form))
                .once(body)
                .created(EdgeSites.PATH);
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/edge-sites/{site}")
    @Endpoint(id = "getEdgeSite", summary = "Read an edge site with its configuration")
    public RestResponse<SiteViews.EdgeSite> get(@PathParam("site") String id) {
        return Etags.ok(caller.onResource(id, scope -> views.site(scope, sites.get(scope, id))));
    }

    @GET
    @Requires(Permission.CREDENTIALS_READ)
    @Path("/edge-sites/{site}/status")
    @Endpoint(id = "getEdgeSiteStatus", summary = "Read the state, round trip, reconnects and lag of an edge site")
    public SiteStatuses.Status status(@PathParam("site") String id) {
        EdgeSiteEntity site = caller.onResource(id, scope -> sites.get(scope, id));
        return statuses.of(List.of(site)).getFirst();
    }

    @PATCH
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/edge-sites/{site}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateEdgeSite", summary = "Change an edge site", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<SiteViews.EdgeSite> update(
            @PathParam("site") String id, @HeaderParam("If-Match") String ifMatch, Body<EdgeSitePatch> body) {
        ObjectNode raw = body.object();
        EdgeSitePatch given = body.read();
        EdgeSitePatch patch =
                raw.path("edge_streams").isNull() ? new EdgeSitePatch(given.name(), given.region(), List.of()) : given;
        boolean resetsRegion = raw.path("region").isNull();
        return commands.inTransaction(
                        id, scope -> sites.update(scope, sites.current(scope, id, ifMatch), patch, resetsRegion))
                .ok();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/edge-sites/{site}/actions/collect")
    @Consumes("application/json")
    @Endpoint(
            id = "collectEdgeStream",
            summary = "Collect an edge stream into a stream here",
            description = "Adds the edge stream to the site, and a source to the stream here, which is created if "
                    + "need be.",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<SiteViews.EdgeSite> collect(@PathParam("site") String id, Body<CollectRequest> body) {
        CollectRequest form = body.read();
        String stream = form.stream() == null ? form.edgeStream() : form.stream();
        Function<Scope, Outcome<SiteViews.EdgeSite>> note = scope -> {
            EdgeSiteEntity site = sites.get(scope, id);
            return sites.update(scope, site, new EdgeSitePatch(null, null, withStream(site, form)), false);
        };
        EdgeSiteEntity site = caller.onResource(id, scope -> sites.get(scope, id));
        withStream(site, form);
        if (!Names.isBrokerName(stream)) {
            throw ProblemException.invalid("stream", "pattern", Names.BROKER_RULE);
        }
        String prefix = SiteFiles.apiPrefix(site.domain);
        return commands.of(() -> {
                    sources.add(site.accountId, stream, form.edgeStream(), prefix, false);
                    return commands.commit(id, note);
                })
                .plan(() -> {
                    sources.add(site.accountId, stream, form.edgeStream(), prefix, true);
                    return commands.rolledBack(id, note);
                })
                .once(body)
                .ok();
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
    @Endpoint(
            id = "stopCollectingEdgeStream",
            summary = "Stop collecting an edge stream",
            description = "Takes it from the site and from the sources of the streams here. No message is deleted.",
            dryRun = true)
    public RestResponse<Object> stopCollecting(
            @PathParam("site") String id, @PathParam("edge_stream") @Doc(maxLength = 255) String name) {
        EdgeSiteEntity site = caller.onResource(id, scope -> sites.get(scope, id));
        String prefix = SiteFiles.apiPrefix(site.domain);
        return commands.staged(() -> commands.inTransaction(
                        id, dropStream(site, name, sources.remove(site.accountId, prefix, name::equals, false))))
                .plan(() -> commands.rolledBack(
                        id, dropStream(site, name, sources.remove(site.accountId, prefix, name::equals, true))))
                .noContent();
    }

    /** The transaction that takes an edge stream from the site. {@code streams} is how many streams collected it. */
    private Function<Scope, Outcome<SiteViews.EdgeSite>> dropStream(EdgeSiteEntity site, String name, long streams) {
        if (streams == 0
                && EdgeStream.read(site.edgeStreams).stream()
                        .noneMatch(one -> one.name().equals(name))) {
            throw ProblemException.notFound();
        }
        return scope -> {
            EdgeSiteEntity now = sites.get(scope, site.id);
            List<EdgeStream> kept = EdgeStream.read(now.edgeStreams).stream()
                    .filter(one -> !one.name().equals(name))
                    .toList();
            return sites.update(scope, now, new EdgeSitePatch(null, null, kept), false)
                    .affecting(Map.of("streams", streams));
        };
    }

    @DELETE
    @Requires(Permission.CREDENTIALS_WRITE)
    @Path("/edge-sites/{site}")
    @Endpoint(
            id = "deleteEdgeSite",
            summary = "Delete an edge site and revoke its credentials",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(
            @PathParam("site") String id,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("remove_sources")
                    @Doc(
                            value =
                                    "Also takes the site's sources from the streams that collect from it. Needs `streams:write`.",
                            byDefault = "false")
                    boolean removeSources) {
        SiteViews.EdgeSite site = caller.onResource(id, scope -> {
            EdgeSiteEntity row = sites.current(scope, id, ifMatch);
            return views.site(removeSources ? scope.require(Permission.STREAMS_WRITE) : scope, row);
        });
        return commands.staged(() -> {
                    int revoked = users.revoke(site.accountId(), site.userId());
                    if (removeSources) {
                        sources.remove(site.accountId(), site.apiPrefix(), _ -> true, false);
                    }
                    return commands.inTransaction(id, scope -> sites.delete(scope, id, revoked));
                })
                .plan(() -> {
                    if (removeSources) {
                        sources.remove(site.accountId(), site.apiPrefix(), _ -> true, true);
                    }
                    return Outcome.deleted(site)
                            .warning("The site's credentials are revoked. What it has not sent yet stays at the site.");
                })
                .noContent();
    }
}
