package io.penstock.controlplane.people.sso;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.util.Map;
import java.util.Optional;

/** What an organisation requires of sessions. */
@Path("/v1/orgs/{org}/sign-in-policy")
@Produces("application/json")
@RunOnVirtualThread
public class SignInPolicyResource {
    private final RequestInfo request;
    private final Tenancy tenancy;
    private final SignInSettings settings;
    private final Audit audit;
    private final Bodies bodies;

    /** The policy as it is shown. */
    public record SignInPolicy(boolean requireSso, boolean requireSecondFactor, String etag) implements Tagged {}

    /** The whole policy. */
    public record SignInPolicyPut(
            @NotNull(message = "true or false") Boolean requireSso,
            @NotNull(message = "true or false") Boolean requireSecondFactor) {}

    SignInPolicyResource(RequestInfo request, Tenancy tenancy, SignInSettings settings, Audit audit, Bodies bodies) {
        this.request = request;
        this.tenancy = tenancy;
        this.settings = settings;
        this.audit = audit;
        this.bodies = bodies;
    }

    @GET
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    public Response get(@PathParam("org") String org) {
        return Etags.answer(tenancy.onOrganization(
                request.principal(), org, scope -> view(settings.read(scope).rules())));
    }

    @PUT
    @Requires(Permission.ORGANIZATION_WRITE)
    @Consumes("application/json")
    public Response put(@PathParam("org") String org, @HeaderParam("If-Match") String ifMatch, byte[] body) {
        SignInPolicyPut form = bodies.read(body, SignInPolicyPut.class);
        return Etags.answer(tenancy.onOrganization(request.principal(), org, scope -> {
            SignInSettings.Row row = settings.lock(scope);
            row.refuseWhileLeased();
            SignInRules present = row.rules();
            Etags.check(ifMatch, view(present).etag());
            SignInRules wanted =
                    new SignInRules(org, present.ssoSince(), form.requireSso(), form.requireSecondFactor());
            refuseLockOut(scope, wanted);
            if (!wanted.equals(present)) {
                settings.saveRules(wanted);
                audit.success(
                        scope,
                        "sign_in_policy.updated",
                        "/v1/orgs/" + org + "/sign-in-policy",
                        Map.of("require_sso", form.requireSso(), "require_second_factor", form.requireSecondFactor()));
            }
            return view(wanted);
        }));
    }

    private static void refuseLockOut(Scope scope, SignInRules wanted) {
        if (wanted.requireSso() && wanted.ssoSince() == null) {
            throw invalid("require_sso", "set a provider first");
        }
        Optional<SignInRules.Need> need =
                wanted.need(scope.principal().signIn(), scope.rights().organizationRole() == Role.OWNER);
        if (need.isPresent()) {
            throw switch (need.get()) {
                case SSO -> invalid("require_sso", "sign in through the provider first, or you would be locked out");
                case SECOND_FACTOR -> invalid("require_second_factor", "set up your own second factor first");
            };
        }
    }

    private static ProblemException invalid(String field, String reason) {
        return ProblemException.invalidField(ErrorCode.VALIDATION_FAILED, field, "state", reason);
    }

    private static SignInPolicy view(SignInRules rules) {
        return new SignInPolicy(
                rules.requireSso(),
                rules.requireSecondFactor(),
                Etags.ofContent(rules.requireSso() + " " + rules.requireSecondFactor()));
    }
}
