package io.penstock.controlplane.people.gate;

import io.penstock.controlplane.people.identity.Csrf;
import io.penstock.controlplane.people.identity.Identities;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RateLimits;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.platform.web.RequestBounds;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.controlplane.platform.web.Staff;
import io.penstock.controlplane.tenants.access.BearerTokens;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.lang.reflect.Method;
import java.net.URI;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;
import org.jboss.resteasy.reactive.server.SimpleResourceInfo;

/**
 * What every call passes, in this order: who it is (a session with this site's origin and form token, or an API token), the rate limit,
 * the permission. Denies by default: an operation without {@link Public}, {@link Self}, {@link Staff} or {@link Requires} is refused.
 */
public class ApiGate {
    private static final Set<String> SAFE = Set.of("GET", "HEAD", "OPTIONS");
    private static final String SESSION_COOKIE = "q_session";
    /** `/v1/<kind>/{id}`: the object that a permission is asked for. */
    private static final int OBJECT = 3;

    private static final Map<String, Method> OPERATIONS = new ConcurrentHashMap<>();

    private final RequestInfo request;
    private final Identities identities;
    private final BearerTokens tokens;
    private final Tenancy tenancy;
    private final RateLimits limits;
    private final Csrf csrf;
    private final URI publicUrl;

    ApiGate(
            RequestInfo request,
            Identities identities,
            BearerTokens tokens,
            Tenancy tenancy,
            RateLimits limits,
            Csrf csrf,
            @ConfigProperty(name = "penstock.public-url") URI publicUrl) {
        this.request = request;
        this.identities = identities;
        this.tokens = tokens;
        this.tenancy = tenancy;
        this.limits = limits;
        this.csrf = csrf;
        this.publicUrl = publicUrl;
    }

    @ServerRequestFilter
    public void pass(ContainerRequestContext context, SimpleResourceInfo resource, RoutingContext routing) {
        Method operation = operation(resource);
        boolean changes = !SAFE.contains(request.method());
        Public open = operation.getAnnotation(Public.class);
        if (open != null) {
            boolean formPost = changes && !open.webhook();
            if (formPost) {
                requireOwnOrigin();
            }
            limits.anonymous(request.ip(), formPost);
            RequestBounds.readChunkedBody(context, routing);
            return;
        }
        String authorization = request.header("Authorization");
        Identities.Session session = authorization == null ? session(changes) : null;
        Principal who = session == null ? token(authorization, routing) : session.principal();
        request.principal(who);
        limits.principal(who, RateLimits.Kind.of(request.method(), request.path()), routing);
        if (session != null) {
            requireSignIn(operation.getAnnotation(Self.class), who.signIn());
        }
        if (operation.isAnnotationPresent(Staff.class)) {
            requireStaff(session);
        } else {
            authorize(operation, who);
        }
        RequestBounds.readChunkedBody(context, routing);
    }

    /** {@code self} is null for an operation on an object, whose organisation has its own rules. */
    private static void requireSignIn(Self self, SignIn signIn) {
        if (signIn.secondFactor() == SignIn.SecondFactor.PENDING && (self == null || !self.beforeSecondFactor())) {
            throw ProblemException.of(
                    ErrorCode.SECOND_FACTOR_REQUIRED, "Enter the code of your authenticator app first.");
        }
        if (signIn.bySso() && self != null && !self.sso()) {
            throw ProblemException.of(
                    ErrorCode.PERMISSION_DENIED,
                    "A session by single sign-on acts only in its organisation. Sign out, and sign in with your password.");
        }
    }

    /** {@code session} is null for an API token, which is never staff. */
    private static void requireStaff(Identities.Session session) {
        if (session == null || !session.staff()) {
            throw ProblemException.of(ErrorCode.PERMISSION_DENIED, "This is for staff, signed in with a session.");
        }
    }

    private Identities.Session session(boolean changes) {
        if (changes) {
            requireOwnOrigin();
        }
        Identities.Session session = identities.current();
        if (changes) {
            requireFormToken(session);
        }
        return session;
    }

    /** A cookie beside a token would leave open who acts, so both together are refused. */
    private Principal token(String authorization, RoutingContext routing) {
        if (routing.request().getCookie(SESSION_COOKIE) != null) {
            throw ProblemException.of(
                    ErrorCode.INVALID_REQUEST, "Send a session cookie or an Authorization header, not both.");
        }
        try {
            String bearer = RegistryPaths.contains(routing.normalizedPath())
                    ? BearerTokens.fromBasic(authorization)
                    : authorization;
            return tokens.authenticate(bearer, new BearerTokens.Origin(request.ip(), request.userAgent()));
        } catch (ProblemException refused) {
            // Counted by address, so that guessing costs the guesser its calls.
            limits.anonymous(request.ip(), false);
            throw refused;
        }
    }

    private void authorize(Method operation, Principal who) {
        Self self = operation.getAnnotation(Self.class);
        if (self != null) {
            if (who.token() != null && !self.tokens()) {
                throw ProblemException.of(
                        ErrorCode.PERMISSION_DENIED,
                        "This is for people with a session. A token asks GET /v1/principal who it is.");
            }
            return;
        }
        Requires needed = operation.getAnnotation(Requires.class);
        if (needed == null) {
            throw ProblemException.of(ErrorCode.PERMISSION_DENIED, "Nobody may do this.");
        }
        String id = request.path().split("/", OBJECT + 2)[OBJECT];
        request.requires(needed);
        tenancy.onResource(who, id, request::authorize);
    }

    private void requireOwnOrigin() {
        String site = request.header("Sec-Fetch-Site");
        String origin = request.header("Origin");
        boolean foreignSite = site != null && !"same-origin".equals(site) && !"none".equals(site);
        if (foreignSite || origin == null || !isOwn(origin)) {
            throw ProblemException.of(
                    ErrorCode.CSRF_FAILED, "Calls that change something need the Origin header of this site.");
        }
    }

    private boolean isOwn(String origin) {
        String wanted = origin.toLowerCase(Locale.ROOT);
        String own = publicUrl.getScheme() + "://" + publicUrl.getAuthority();
        return wanted.equals(own.toLowerCase(Locale.ROOT));
    }

    private void requireFormToken(Identities.Session session) {
        String sent = request.header("X-CSRF-Token");
        if (!csrf.accepts(session, sent)) {
            throw ProblemException.of(
                    ErrorCode.CSRF_FAILED, "Send the `csrf_token` of GET /v1/me in the header X-CSRF-Token.");
        }
    }

    private static Method operation(SimpleResourceInfo resource) {
        Class<?> type = resource.getResourceClass();
        return OPERATIONS.computeIfAbsent(
                type.getName() + "#" + resource.getMethodName(),
                key -> Arrays.stream(type.getMethods())
                        .filter(method -> method.getName().equals(resource.getMethodName()))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException(key + " is not there")));
    }
}
