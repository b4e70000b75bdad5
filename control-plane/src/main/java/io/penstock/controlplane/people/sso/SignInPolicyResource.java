package io.penstock.controlplane.people.sso;

import io.penstock.controlplane.clients.command.Caller;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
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
import java.util.Map;
import java.util.Optional;
import org.jboss.resteasy.reactive.RestResponse;

/** What an organisation requires of sessions. */
@Path("/v1/orgs/{org}/sign-in-policy")
@Tag("sign-in")
@Produces("application/json")
@RunOnVirtualThread
public class SignInPolicyResource {
    private final Caller caller;
    private final SignInSettings settings;
    private final Commands commands;
    private final SignInMails mails;

    /** The policy as it is shown. */
    @Schema
    public record SignInPolicy(
            @Doc("Sessions must come through the provider. An owner may use a password with a second "
                    + "factor instead.")
            boolean requireSso,

            @Doc("Sessions must have given a code from an authenticator app.")
            boolean requireSecondFactor,

            String etag)
            implements Tagged {}

    /** The whole policy. */
    @Schema(input = true)
    public record SignInPolicyPut(
            @NotNull(message = "true or false") Boolean requireSso,
            @NotNull(message = "true or false") Boolean requireSecondFactor) {}

    SignInPolicyResource(Caller caller, SignInSettings settings, Commands commands, SignInMails mails) {
        this.caller = caller;
        this.settings = settings;
        this.commands = commands;
        this.mails = mails;
    }

    @GET
    @Requires(value = Permission.ORGANIZATION_READ, somewhere = true)
    @Endpoint(id = "getSignInPolicy", summary = "Read what sessions need")
    public RestResponse<SignInPolicy> get(@PathParam("org") String org) {
        return Etags.ok(
                caller.onOrganization(org, scope -> view(settings.read(scope).rules())));
    }

    @PUT
    @Requires(Permission.ORGANIZATION_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "putSignInPolicy",
            summary = "Set what sessions need",
            description = "422 if `require_sso` has no provider, or if the caller's own session would not meet the "
                    + "policy. API tokens are not affected.")
    public RestResponse<SignInPolicy> put(
            @PathParam("org") String org, @HeaderParam("If-Match") String ifMatch, Body<SignInPolicyPut> body) {
        SignInPolicyPut form = body.read();
        return commands.inOrganization(org, scope -> {
                    SignInSettings.Row row = settings.lock(scope);
                    row.refuseWhileLeased();
                    SignInRules present = row.rules();
                    Etags.check(ifMatch, view(present).etag());
                    SignInRules wanted =
                            new SignInRules(org, present.ssoSince(), form.requireSso(), form.requireSecondFactor());
                    refuseLockOut(scope, wanted);
                    if (wanted.equals(present)) {
                        return Outcome.of(view(wanted));
                    }
                    settings.saveRules(wanted);
                    mails.requirementsChanged(scope, wanted);
                    return Outcome.of(view(wanted))
                            .audited(
                                    "sign_in_policy.updated",
                                    "/v1/orgs/" + org + "/sign-in-policy",
                                    Map.of(
                                            "require_sso",
                                            form.requireSso(),
                                            "require_second_factor",
                                            form.requireSecondFactor()));
                })
                .ok();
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
        return ProblemException.invalid(field, "state", reason);
    }

    private static SignInPolicy view(SignInRules rules) {
        return new SignInPolicy(
                rules.requireSso(),
                rules.requireSecondFactor(),
                Etags.ofContent(rules.requireSso() + " " + rules.requireSecondFactor()));
    }
}
