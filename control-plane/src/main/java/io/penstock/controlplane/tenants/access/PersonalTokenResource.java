package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jboss.resteasy.reactive.RestResponse;

/** A person's own tokens. Each works in one organisation, with what the person may do there at the time of the call. */
@Path("/v1/me/tokens")
@Tag("tokens")
@Produces("application/json")
@RunOnVirtualThread
public class PersonalTokenResource {
    private static final String PATH = "/v1/me/tokens/";

    private final RequestInfo request;
    private final Tenancy tenancy;
    private final ApiTokenRepository rows;
    private final ApiTokens tokens;
    private final TokenViews views;
    private final Organizations organizations;
    private final Paging paging;
    private final Commands commands;

    PersonalTokenResource(
            RequestInfo request,
            Tenancy tenancy,
            ApiTokenRepository rows,
            ApiTokens tokens,
            TokenViews views,
            Organizations organizations,
            Paging paging,
            Commands commands) {
        this.request = request;
        this.tenancy = tenancy;
        this.rows = rows;
        this.tokens = tokens;
        this.views = views;
        this.organizations = organizations;
        this.paging = paging;
        this.commands = commands;
    }

    @GET
    @Self(sso = true)
    @Endpoint(id = "listPersonalTokens", summary = "List own personal tokens")
    public Paging.Page<TokenViews.ApiToken> list(@Context UriInfo uri) {
        Window window = paging.window(uri);
        var who = request.principal();
        List<ApiTokenEntity> own = tenancy.asUser(who, () -> rows.list("ownerId = ?1 order by id", who.userId()));
        Set<String> joined = organizations.admitting(who).stream()
                .map(Organizations.Membership::id)
                .collect(Collectors.toSet());
        List<TokenViews.ApiToken> shown = own.stream()
                .filter(row -> joined.contains(row.orgId))
                .map(row -> tenancy.onResource(who, row.orgId, scope -> views.view(scope, row)))
                .toList();
        return paging.slice(window, shown, TokenViews.ApiToken::id);
    }

    @POST
    @Self(sso = true)
    @Consumes("application/json")
    @Endpoint(id = "createPersonalToken", summary = "Make a personal token", parameters = "IdemKeyRequired")
    @Returns(status = 201, headers = "Location")
    public RestResponse<TokenViews.ApiTokenResult> create(Body<TokenForms.PersonalTokenCreate> body) {
        TokenForms.PersonalTokenCreate form = body.read();
        ApiTokens.Settings settings = form.settings();
        return commands.inOrganization(form.organizationId(), scope -> {
                    String owner = scope.principal().userId();
                    return views.withSecret(
                            scope, tokens.create(scope, TokenFormat.Kind.PERSONAL, owner, null, settings));
                })
                .onceRequired(body)
                .answer(result -> TokenViews.created(PATH, result));
    }

    @GET
    @Self(sso = true)
    @Path("/{token}")
    @Endpoint(id = "getPersonalToken", summary = "Read an own token's metadata")
    public RestResponse<TokenViews.ApiToken> get(@PathParam("token") String id) {
        return Etags.ok(tenancy.onResource(request.principal(), id, scope -> views.view(scope, own(scope, id))));
    }

    @DELETE
    @Self(sso = true)
    @Path("/{token}")
    @Endpoint(id = "revokePersonalToken", summary = "Revoke an own token")
    public RestResponse<Object> revoke(@PathParam("token") String id, @HeaderParam("If-Match") String ifMatch) {
        return commands.inTransaction(id, scope -> {
                    ApiTokenEntity row = own(scope, id);
                    Etags.check(ifMatch, Etags.ofVersion(row.version));
                    tokens.revoke(scope, row);
                    return Outcome.of(null);
                })
                .noContent();
    }

    @POST
    @Self(sso = true)
    @Path("/{token}/actions/rotate")
    @Consumes("application/json")
    @Endpoint(id = "rotatePersonalToken", summary = "Give an own token a new secret", parameters = "IdemKeyRequired")
    @Returns(status = 201, headers = "Location")
    public RestResponse<TokenViews.ApiTokenResult> rotate(
            @PathParam("token") String id, Body<TokenForms.ApiTokenRotate> body) {
        TokenForms.ApiTokenRotate form = body.read();
        Duration overlap = TokenLimits.overlap(form.overlap());
        Duration life = form.expiresIn() == null ? null : TokenLimits.life(form.expiresIn());
        return commands.inTransaction(
                        id, scope -> views.withSecret(scope, tokens.rotate(scope, own(scope, id), overlap, life)))
                .onceRequired(body)
                .answer(result -> TokenViews.created(PATH, result));
    }

    private ApiTokenEntity own(Scope scope, String id) {
        ApiTokenEntity row = rows.get(scope, id);
        if (!row.personal() || !row.ownerId.equals(scope.principal().userId())) {
            throw ProblemException.notFound();
        }
        return row;
    }
}
