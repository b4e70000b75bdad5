package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Idempotency;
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
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final ApiTokenRepository rows;
    private final ApiTokens tokens;
    private final TokenViews views;
    private final Organizations organizations;
    private final Paging paging;
    private final Idempotency idempotency;

    PersonalTokenResource(
            RequestInfo request,
            Tenancy tenancy,
            ApiTokenRepository rows,
            ApiTokens tokens,
            TokenViews views,
            Organizations organizations,
            Paging paging,
            Idempotency idempotency) {
        this.request = request;
        this.tenancy = tenancy;
        this.rows = rows;
        this.tokens = tokens;
        this.views = views;
        this.organizations = organizations;
        this.paging = paging;
        this.idempotency = idempotency;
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
        ApiTokens.Wish wish = form.wish();
        return idempotency.onceRequired(
                body.bytes(),
                () -> tenancy.onOrganization(request.principal(), form.organizationId(), scope -> {
                    String owner = scope.principal().userId();
                    ApiTokens.Made made = tokens.create(scope, TokenFormat.Kind.PERSONAL, owner, null, wish);
                    return idempotency.settle(TokenViews.once(
                            views.view(scope, made.token()), made.secret(), "/v1/me/tokens/" + made.token().id));
                }));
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
    public RestResponse<Void> revoke(@PathParam("token") String id, @HeaderParam("If-Match") String ifMatch) {
        tenancy.onResource(request.principal(), id, scope -> {
            ApiTokenEntity row = own(scope, id);
            Etags.check(ifMatch, Etags.ofVersion(row.version));
            tokens.revoke(scope, row);
            return null;
        });
        return RestResponse.noContent();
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
        return idempotency.onceRequired(
                body.bytes(),
                () -> tenancy.onResource(request.principal(), id, scope -> {
                    ApiTokens.Made made = tokens.rotate(scope, own(scope, id), overlap, life);
                    return idempotency.settle(
                            TokenViews.once(views.view(scope, made.token()), made.secret(), "/v1/me/tokens/" + id));
                }));
    }

    private ApiTokenEntity own(Scope scope, String id) {
        ApiTokenEntity row = rows.get(scope, id);
        if (!row.personal() || !row.ownerId.equals(scope.principal().userId())) {
            throw ProblemException.notFound();
        }
        return row;
    }
}
