package io.penstock.controlplane.people.signup;

import io.penstock.controlplane.people.identity.PasswordSignIn;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.support.mail.Mailboxes;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** Sign-up. Answers are the same whether an address is known or not. */
@Path("/v1/signup")
@Tag("signup")
@Produces("application/json")
@RunOnVirtualThread
public class SignupResource {
    private final Signups signups;
    private final InvitedSignups invited;
    private final PasswordSignIn sessions;
    private final RequestInfo request;

    SignupResource(Signups signups, InvitedSignups invited, PasswordSignIn sessions, RequestInfo request) {
        this.signups = signups;
        this.invited = invited;
        this.sessions = sessions;
        this.request = request;
    }

    /** The form. The password comes with the confirmation, from whoever has the mail. */
    @Schema(
            input = true,
            description = "The password comes with the confirmation, from whoever has the mail.",
            example = "{\"email\": \"ines@meridian-freight.example\", \"organization_name\": \"Meridian Freight\"}")
    public record SignupRequest(
            @Doc(format = "email", required = true)
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @Nullable @Doc("Default: the part before the @.") @Size(min = 1, max = 80, message = "1 to 80 characters")
            String organizationName) {
        public SignupRequest {
            email = Mailboxes.bare(email);
        }
    }

    /** What the browser learns. */
    @Schema(description = "Same answer whether the address is known or not.")
    public record Signup(
            @Doc(id = "sup") String signupId,
            @Doc(format = "email") String email,
            @Doc("Earliest time of the next resend.") Instant resendAfter,

            @Doc("End of the link; the code ends 10 minutes after it was sent.")
            Instant expiresAt) {}

    /** The six digits of the mail, and the password to sign in with. It goes to the identity provider and stays nowhere here. */
    @Schema(input = true, example = "{\"code\": \"419072\"}")
    public record SignupVerifyRequest(
            @Doc("Six digits; spaces are ignored.")
            @NotNull(message = "the code is needed")
            @Size(min = 6, max = 16, message = "six digits")
            String code,

            @Doc(value = "The password to sign in with. At least 12 characters.", format = "password")
            @NotNull(message = "a password is needed")
            @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password,

            @Doc("Also open a session: the answer sets its cookie, and `login_url` does not ask for the "
                    + "password again.")
            Boolean signIn) {
        @Override
        public String toString() {
            return "SignupVerifyRequest";
        }
    }

    /** The token of the mail's link, and the password to sign in with. */
    @Schema(input = true)
    public record SignupVerifyLinkRequest(
            @Doc("The token of the mail's link.")
            @NotNull(message = "the token is needed")
            @Size(min = 20, max = 200, message = "take the whole link")
            String token,

            @Doc(value = "The password to sign in with. At least 12 characters.", format = "password")
            @NotNull(message = "a password is needed")
            @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password,

            @Doc("Also open a session: the answer sets its cookie, and `login_url` does not ask for the "
                    + "password again.")
            Boolean signIn) {
        @Override
        public String toString() {
            return "SignupVerifyLinkRequest";
        }
    }

    /** The token of an invitation's link, and the password of the person who has no login yet. */
    @Schema(input = true)
    public record SignupByInvitationRequest(
            @Doc("The token of the invitation's link.")
            @NotNull(message = "the token is needed")
            @Size(min = 20, max = 100, message = "take the whole link")
            String token,

            @Doc(value = "The password to sign in with. At least 12 characters.", format = "password")
            @NotNull(message = "a password is needed")
            @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password,

            @Doc("Also open a session: the answer sets its cookie, and `login_url` does not ask for the "
                    + "password again.")
            Boolean signIn) {
        @Override
        public String toString() {
            return "SignupByInvitationRequest";
        }
    }

    /** Where to go on. */
    @Schema
    public record SignupVerified(
            @Doc(
                    value = "Path of this origin where to send the browser.",
                    examples = "/auth/login?redirect=/&login_hint=ines%40meridian-freight.example")
            String loginUrl) {}

    @POST
    @Public
    @Consumes("application/json")
    @Endpoint(id = "createSignup", summary = "Start a sign-up")
    @Returns(status = 202)
    public RestResponse<Signup> create(Body<SignupRequest> body) {
        return RestResponse.accepted(signups.start(body.read(), request.ip()));
    }

    @POST
    @Public
    @Path("/{signup}/verify")
    @Consumes("application/json")
    @Endpoint(
            id = "verifySignup",
            summary = "Verify with the code",
            description = "A wrong code is 422 validation_failed with `params.tries_left`; after five wrong ones, "
                    + "or ten minutes, 409 state_conflict: ask for a new code.")
    public RestResponse<SignupVerified> verify(@PathParam("signup") String signup, Body<SignupVerifyRequest> body) {
        SignupVerifyRequest form = body.read();
        return verified(signups.verifyCode(signup, form.code(), form.password()), form.password(), form.signIn());
    }

    @POST
    @Public
    @Path("/verify-link")
    @Consumes("application/json")
    @Endpoint(id = "verifySignupLink", summary = "Verify with the mail's link")
    public RestResponse<SignupVerified> verifyLink(Body<SignupVerifyLinkRequest> body) {
        SignupVerifyLinkRequest form = body.read();
        return verified(signups.verifyLink(form.token(), form.password()), form.password(), form.signIn());
    }

    @POST
    @Public
    @Path("/by-invitation")
    @Consumes("application/json")
    @Endpoint(
            id = "signUpByInvitation",
            summary = "Make a login and accept an invitation",
            description = "For an invited address that has no login; 409 `already_exists` if it has one. The person"
                    + " gets no organisation of their own.")
    public RestResponse<SignupVerified> byInvitation(Body<SignupByInvitationRequest> body) {
        SignupByInvitationRequest form = body.read();
        return verified(invited.join(form.token(), form.password()), form.password(), form.signIn());
    }

    @POST
    @Public
    @Path("/{signup}/resend")
    @Endpoint(
            id = "resendSignup",
            summary = "Send a new code and link",
            description = "Every 60 s, five times a day; else 429.")
    @Returns(status = 202)
    public RestResponse<Signup> resend(@PathParam("signup") String signup) {
        return RestResponse.accepted(signups.resend(signup));
    }

    /** With a session the login URL leads straight to the console; without one, to the sign-in page. */
    private RestResponse<SignupVerified> verified(String email, String password, Boolean signIn) {
        ResponseBuilder<SignupVerified> answer = ResponseBuilder.ok(new SignupVerified(
                "/auth/login?redirect=/&login_hint=" + URLEncoder.encode(email, StandardCharsets.UTF_8)));
        if (Boolean.TRUE.equals(signIn)) {
            sessions.open(email, password).ifPresent(answer::cookie);
        }
        return answer.build();
    }
}
