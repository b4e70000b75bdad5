package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.controlplane.platform.web.Outages;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.oidc.RefreshToken;
import io.quarkus.security.identity.CurrentIdentityAssociation;
import io.quarkus.security.identity.SecurityIdentity;
import jakarta.enterprise.context.RequestScoped;
import jakarta.json.JsonString;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.microprofile.jwt.JsonWebToken;
import org.jboss.logging.Logger;

/** Tells who is behind the session of the present request. */
@RequestScoped
public class Identities {
    private static final Logger LOG = Logger.getLogger(Identities.class);
    /** The ID token's claim that holds the person's realm roles. */
    private static final String ROLES = "penstock_roles";

    /** The claim that names the identity provider through which Keycloak signed the person in. */
    private static final String PROVIDER = "penstock_provider";

    static final String STAFF_ROLE = "penstock-staff";
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final CurrentIdentityAssociation association;
    private final Users users;
    private final SecondFactors factors;
    private final SessionCheck check;
    private Session found;

    Identities(CurrentIdentityAssociation association, Users users, SecondFactors factors, SessionCheck check) {
        this.association = association;
        this.users = users;
        this.factors = factors;
        this.check = check;
    }

    /** A person and the identity provider's id of the session, which stays the same when tokens are refreshed. */
    public record Session(Principal principal, String sid, boolean staff) {}

    /** The session as it was at the first call of this request, or 401. */
    public Session current() {
        if (found == null) {
            found = find();
        }
        return found;
    }

    private Session find() {
        SecurityIdentity identity;
        try {
            identity = association.getDeferredIdentity().await().atMost(PATIENCE);
        } catch (RuntimeException refused) {
            LOG.debugf("session refused: %s", refused.toString());
            throw Outages.of(refused).orElseGet(Identities::unauthenticated);
        }
        if (identity == null || identity.isAnonymous()) {
            throw unauthenticated();
        }
        return session(identity);
    }

    /** The identity provider's refresh token of the present session, if there is one. */
    Optional<String> refreshToken() {
        SecurityIdentity identity = association.getDeferredIdentity().await().atMost(PATIENCE);
        return Optional.ofNullable(identity.getCredential(RefreshToken.class)).map(RefreshToken::getToken);
    }

    private Session session(SecurityIdentity identity) {
        Function<String, Object> claims =
                identity.getPrincipal() instanceof JsonWebToken token ? token::getClaim : identity::getAttribute;
        String sub = (String) claims.apply("sub");
        String email = (String) claims.apply("email");
        if (sub == null || email == null) {
            throw unauthenticated();
        }
        String name = (String) claims.apply("name");
        String sid = Objects.toString(claims.apply("sid"), "");
        String provider = (String) claims.apply(PROVIDER);
        Principal who =
                users.principal(sub, email, name == null || name.isBlank() ? email : name, time(claims.apply("iat")));
        SignIn signIn = new SignIn(
                // Providers that the operator added to the realm are trusted like the password.
                provider != null && SignIn.isTenantProvider(provider) ? provider : null,
                time(claims.apply("auth_time")),
                factors.state(who, sid));
        Session session = new Session(who.signedIn(signIn), sid, !signIn.bySso() && isStaff(claims.apply(ROLES)));
        // This comes last, so that a blocked person learns of the block.
        check.require(session);
        return session;
    }

    private static Instant time(Object claim) {
        return claim instanceof Number seconds ? Instant.ofEpochSecond(seconds.longValue()) : Instant.EPOCH;
    }

    private static boolean isStaff(Object roles) {
        return roles instanceof Collection<?> all
                && all.stream()
                        .map(role -> role instanceof JsonString text ? text.getString() : role)
                        .anyMatch(STAFF_ROLE::equals);
    }

    private static ProblemException unauthenticated() {
        return ProblemException.of(ErrorCode.UNAUTHENTICATED, "There is no session, or it has ended. Sign in again.");
    }
}
