package io.penstock.controlplane.people.signup;

import io.penstock.controlplane.people.identity.PasswordSignIn;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Response;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Sign-up. Answers are the same whether an address is known or not. */
@Path("/v1/signup")
@Produces("application/json")
@RunOnVirtualThread
public class SignupResource {
    private final Signups signups;
    private final Bodies bodies;
    private final InvitedSignups invited;
    private final PasswordSignIn sessions;
    private final RequestInfo request;

    SignupResource(
            Signups signups, Bodies bodies, InvitedSignups invited, PasswordSignIn sessions, RequestInfo request) {
        this.signups = signups;
        this.bodies = bodies;
        this.invited = invited;
        this.sessions = sessions;
        this.request = request;
    }

    /** The form. The password comes with the confirmation, from whoever has the mail. */
    public record SignupRequest(
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @Size(min = 1, max = 80, message = "1 to 80 characters")
            String organizationName) {
        public SignupRequest {
            email = email == null ? null : email.strip();
        }
    }

    /** What the browser learns. */
    public record Signup(String signupId, String email, Instant resendAfter, Instant expiresAt) {}

    /** The six digits of the mail, and the password to sign in with. It goes to the identity provider and stays nowhere here. */
    public record SignupVerifyRequest(
            @NotNull(message = "the code is needed") @Size(min = 6, max = 16, message = "six digits")
            String code,

            @NotNull(message = "a password is needed") @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password,

            Boolean signIn) {
        @Override
        public String toString() {
            return "SignupVerifyRequest";
        }
    }

    /** The token of the mail's link, and the password to sign in with. */
    public record SignupVerifyLinkRequest(
            @NotNull(message = "the token is needed") @Size(min = 20, max = 200, message = "take the whole link")
            String token,

            @NotNull(message = "a password is needed") @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password,

            Boolean signIn) {
        @Override
        public String toString() {
            return "SignupVerifyLinkRequest";
        }
    }

    /** The token of an invitation's link, and the password of the person who has no login yet. */
    public record SignupByInvitationRequest(
            @NotNull(message = "the token is needed") @Size(min = 20, max = 100, message = "take the whole link")
            String token,

            @NotNull(message = "a password is needed") @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password,

            Boolean signIn) {
        @Override
        public String toString() {
            return "SignupByInvitationRequest";
        }
    }

    /** Where to go on. */
    public record SignupVerified(String loginUrl) {}

    @POST
    @Public
    @Consumes("application/json")
    public Response create(byte[] body) {
        return Response.accepted(signups.start(bodies.read(body, SignupRequest.class), request.ip()))
                .build();
    }

    @POST
    @Public
    @Path("/{signup}/verify")
    @Consumes("application/json")
    public Response verify(@PathParam("signup") String signup, byte[] body) {
        SignupVerifyRequest form = bodies.read(body, SignupVerifyRequest.class);
        return verified(signups.verifyCode(signup, form.code(), form.password()), form.password(), form.signIn());
    }

    @POST
    @Public
    @Path("/verify-link")
    @Consumes("application/json")
    public Response verifyLink(byte[] body) {
        SignupVerifyLinkRequest form = bodies.read(body, SignupVerifyLinkRequest.class);
        return verified(signups.verifyLink(form.token(), form.password()), form.password(), form.signIn());
    }

    @POST
    @Public
    @Path("/by-invitation")
    @Consumes("application/json")
    public Response byInvitation(byte[] body) {
        SignupByInvitationRequest form = bodies.read(body, SignupByInvitationRequest.class);
        return verified(invited.join(form.token(), form.password()), form.password(), form.signIn());
    }

    @POST
    @Public
    @Path("/{signup}/resend")
    public Response resend(@PathParam("signup") String signup) {
        return Response.accepted(signups.resend(signup)).build();
    }

    /** With a session the login URL leads straight to the console; without one, to the sign-in page. */
    private Response verified(String email, String password, Boolean signIn) {
        Response.ResponseBuilder answer = Response.ok(new SignupVerified(
                "/auth/login?redirect=/&login_hint=" + URLEncoder.encode(email, StandardCharsets.UTF_8)));
        if (Boolean.TRUE.equals(signIn)) {
            sessions.open(email, password).ifPresent(answer::cookie);
        }
        return answer.build();
    }
}
