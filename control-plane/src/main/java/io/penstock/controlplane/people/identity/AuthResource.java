package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.bootstrap.Bootstraps;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Self;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.CookieParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.NewCookie;
import jakarta.ws.rs.core.Response;
import java.net.URI;
import java.util.regex.Pattern;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** The browser's way in and out. The code flow itself happens before a request gets here. */
@Path("/auth")
@Tag("session")
@RunOnVirtualThread
public class AuthResource {
    /** Characters that browsers leave unescaped and {@link URI} refuses. */
    private static final Pattern NOT_IN_A_URI =
            Pattern.compile("[\"<>^`{|}\\[\\]]|%(?!\\p{XDigit}{2})|#(?<=#.{1,2000})");

    static final String COOKIE = "q_session";

    private final RequestInfo request;
    private final Identities identities;
    private final Users users;
    private final Bootstraps bootstraps;
    private final Sessions sessions;
    private final ProviderLogout provider;

    AuthResource(
            RequestInfo request,
            Identities identities,
            Users users,
            Bootstraps bootstraps,
            Sessions sessions,
            ProviderLogout provider) {
        this.request = request;
        this.identities = identities;
        this.users = users;
        this.bootstraps = bootstraps;
        this.sessions = sessions;
        this.provider = provider;
    }

    /** Where the browser goes after sign-out. */
    @Schema
    public record LogoutResult(
            @Doc(value = "Where to send the browser now.", examples = "/")
            String redirect) {}

    @GET
    @Self(sso = true, beforeSecondFactor = true)
    @Path("/login")
    public Response login(@QueryParam("redirect") String redirect) {
        Principal who = request.principal();
        users.signedIn(who);
        if (!identities.current().staff() && !who.signIn().bySso()) {
            bootstraps.start(who.withoutSignInRules());
        }
        return Response.seeOther(URI.create(ownPath(redirect))).build();
    }

    /** Where the identity provider's refusals end, such as a sign-in that was given up. */
    @GET
    @Public
    @Path("/error")
    public Response error(@QueryParam("error") String error) {
        boolean plain = error != null && error.matches("[a-z_]{1,40}");
        return Response.seeOther(URI.create("/?sign_in_error=" + (plain ? error : "unknown")))
                .build();
    }

    @POST
    @Self(sso = true, beforeSecondFactor = true)
    @Path("/logout")
    @Produces("application/json")
    @Endpoint(id = "logout", summary = "Sign out here and at the identity provider")
    public RestResponse<LogoutResult> logout(@CookieParam(COOKIE) String session) {
        if (session != null) {
            identities.refreshToken().ifPresent(provider::end);
            sessions.end(session);
        }
        return ResponseBuilder.ok(new LogoutResult("/signed-out"))
                .cookie(noCookie())
                .build();
    }

    /** Takes the session's cookie from the browser. */
    static NewCookie noCookie() {
        return new NewCookie.Builder(COOKIE)
                .value("")
                .path("/")
                .maxAge(0)
                .httpOnly(true)
                .sameSite(NewCookie.SameSite.LAX)
                .build();
    }

    /** A path of this origin; anything that could lead elsewhere becomes `/`. */
    static String ownPath(String redirect) {
        boolean own = redirect != null
                && redirect.length() <= 2000
                && redirect.startsWith("/")
                && !redirect.startsWith("//")
                && redirect.chars().allMatch(c -> c > 0x20 && c < 0x7f && c != '\\');
        return own
                ? NOT_IN_A_URI
                        .matcher(redirect)
                        .replaceAll(
                                found -> "%%%02X".formatted((int) found.group().charAt(0)))
                : "/";
    }
}
