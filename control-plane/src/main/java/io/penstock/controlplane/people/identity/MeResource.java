package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.bootstrap.BootstrapView;
import io.penstock.controlplane.people.bootstrap.Bootstraps;
import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.tenants.org.Organizations;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.CookieParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Locale;

/** Who is signed in. */
@Path("/v1/me")
@Produces("application/json")
@RunOnVirtualThread
public class MeResource {
    private final RequestInfo request;
    private final Identities identities;
    private final Organizations organizations;
    private final Bootstraps bootstraps;
    private final Csrf csrf;
    private final Persons persons;
    private final Sessions sessions;
    private final Bodies bodies;
    private final SecondFactors factors;

    MeResource(
            RequestInfo request,
            Identities identities,
            Organizations organizations,
            Bootstraps bootstraps,
            Csrf csrf,
            Persons persons,
            Sessions sessions,
            Bodies bodies,
            SecondFactors factors) {
        this.request = request;
        this.identities = identities;
        this.organizations = organizations;
        this.bootstraps = bootstraps;
        this.csrf = csrf;
        this.persons = persons;
        this.sessions = sessions;
        this.bodies = bodies;
        this.factors = factors;
    }

    /** The person. */
    public record MeUser(String id, String email, String name) {}

    /** What the first sign-in sets up. */
    public record MeOnboarding(BootstrapView bootstrap) {}

    /** How the session was opened. */
    public record MeSignIn(String ssoOrganizationId, String secondFactor, int recoveryCodesLeft) {}

    /** The answer. */
    public record Me(
            MeUser user,
            List<Organizations.Membership> organizations,
            String csrfToken,
            MeOnboarding onboarding,
            boolean staff,
            MeSignIn signIn) {}

    /** The confirmation. */
    public record MeDelete(
            @NotNull(message = "write your own address to confirm")
            String email) {}

    @GET
    @Self(sso = true, beforeSecondFactor = true)
    public Me me() {
        Identities.Session session = identities.current();
        var who = session.principal();
        SignIn signIn = who.signIn();
        boolean pending = signIn.secondFactor() == SignIn.SecondFactor.PENDING;
        List<Organizations.Membership> memberships = pending ? List.of() : organizations.memberships(who);
        // Looking at the set-up would start one, and staff get no organisation by signing in.
        BootstrapView setUp = pending || signIn.bySso() || (session.staff() && memberships.isEmpty())
                ? new BootstrapView("ready", List.of(), null, null, null, null)
                : bootstraps.view(who.withoutSignInRules());
        return new Me(
                new MeUser(who.userId(), who.email(), who.name()),
                memberships,
                csrf.token(session),
                new MeOnboarding(setUp),
                session.staff(),
                new MeSignIn(
                        signIn.provider(),
                        signIn.secondFactor().name().toLowerCase(Locale.ROOT),
                        signIn.secondFactor() == SignIn.SecondFactor.VERIFIED ? factors.recoveryCodesLeft(who) : 0));
    }

    /** Ends the person and this session. `email` is the own one, so that nobody does it by a slip. */
    @POST
    @Self
    @Path("/actions/delete")
    @Consumes("application/json")
    public Response delete(@CookieParam(AuthResource.COOKIE) String session, byte[] body) {
        MeDelete form = bodies.read(body, MeDelete.class);
        Principal who = identities.current().principal();
        if (!who.email().equalsIgnoreCase(form.email().strip())) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED, "email", "match", "write your own address to confirm");
        }
        persons.delete(who.withoutSignInRules());
        if (session != null) {
            sessions.end(session);
        }
        return Response.noContent().cookie(AuthResource.noCookie()).build();
    }
}
