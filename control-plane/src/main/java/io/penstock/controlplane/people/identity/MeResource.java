package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.bootstrap.BootstrapView;
import io.penstock.controlplane.people.bootstrap.Bootstraps;
import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.tenants.access.SecretsChoice;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.CookieParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Locale;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** Who is signed in. */
@Path("/v1/me")
@Tag("session")
@Produces("application/json")
@RunOnVirtualThread
public class MeResource {
    private final Identities identities;
    private final Organizations organizations;
    private final Bootstraps bootstraps;
    private final Csrf csrf;
    private final PersonActions persons;
    private final Sessions sessions;
    private final SecondFactors factors;
    private final Users users;

    MeResource(
            Identities identities,
            Organizations organizations,
            Bootstraps bootstraps,
            Csrf csrf,
            PersonActions persons,
            Sessions sessions,
            SecondFactors factors,
            Users users) {
        this.identities = identities;
        this.organizations = organizations;
        this.bootstraps = bootstraps;
        this.csrf = csrf;
        this.persons = persons;
        this.sessions = sessions;
        this.factors = factors;
        this.users = users;
    }

    /** The person. */
    @Schema
    public record MeUser(
            @Doc(value = "The person.", id = "usrp") String id,
            @Doc(format = "email") String email,
            String name) {}

    /** What the first sign-in sets up. */
    @Schema
    public record MeOnboarding(BootstrapView bootstrap) {}

    /** How the session was opened. */
    @Schema
    public record MeSignIn(
            @Nullable
            @Doc("Set if the session came through this organisation's provider. It then opens only that "
                    + "organisation.")
            String ssoOrganizationId,

            @Doc(
                    value = "`off`: no app is set up. `pending`: this session must give a code before any other call."
                            + " `verified`: it has.",
                    values = {"off", "pending", "verified"})
            String secondFactor,

            int recoveryCodesLeft) {}

    /** The answer. */
    @Schema
    public record Me(
            MeUser user,
            List<Organizations.Membership> organizations,

            @Doc("To be sent back as X-CSRF-Token on each call that changes something.")
            String csrfToken,

            MeOnboarding onboarding,
            @Doc("Whether the session may use `/v1/staff`.") boolean staff,
            MeSignIn signIn) {}

    /** The confirmation. */
    @Schema(input = true)
    public record MeDelete(
            @Doc("The own address, to confirm.") @NotNull(message = "write your own address to confirm")
            String email,

            @Nullable
            @Doc(
                    value = SecretsChoice.DOC,
                    values = {"revoke", "keep"})
            String secrets) {}

    @GET
    @Self(sso = true, beforeSecondFactor = true)
    @Endpoint(id = "getMe", summary = "Who is signed in")
    public Me me() {
        Identities.Session session = identities.current();
        var who = session.principal();
        if (session.staff()) {
            users.seenAsStaff(who);
        }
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
    @Endpoint(
            id = "deleteMe",
            summary = "Delete the own person",
            description = "Memberships, roles and personal tokens end at once; 30 days later nothing is left. "
                    + "Signing up again within that time brings the person back without them. 409 last_owner or"
                    + " has_dependents while an organisation would be left without an owner, or with accounts "
                    + "and nobody.")
    public RestResponse<Void> delete(@CookieParam(AuthResource.COOKIE) String session, Body<MeDelete> body) {
        MeDelete form = body.read();
        Principal who = identities.current().principal();
        if (!who.email().equalsIgnoreCase(Mailboxes.bare(form.email()))) {
            throw ProblemException.invalid("email", "match", "write your own address to confirm");
        }
        persons.delete(who.withoutSignInRules(), SecretsChoice.of(form.secrets()));
        if (session != null) {
            sessions.end(session);
        }
        return ResponseBuilder.<Void>noContent().cookie(AuthResource.noCookie()).build();
    }
}
