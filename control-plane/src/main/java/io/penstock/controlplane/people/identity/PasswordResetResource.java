package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.support.mail.Mailboxes;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import org.jboss.resteasy.reactive.RestResponse;

/** A forgotten password. */
@Path("/v1/password-reset")
@Tag("signup")
@Produces("application/json")
@RunOnVirtualThread
public class PasswordResetResource {
    private final PasswordResets resets;

    PasswordResetResource(PasswordResets resets) {
        this.resets = resets;
    }

    /** Whose. */
    @Schema(input = true)
    public record PasswordResetRequest(
            @Doc(schema = "Email", required = true)
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email) {
        public PasswordResetRequest {
            email = Mailboxes.bare(email);
        }
    }

    /** The same for every address. */
    @Schema
    public record PasswordResetSent(String email) {}

    /** The token of the mail's link, and the new password. */
    @Schema(input = true)
    public record PasswordResetConfirm(
            @Doc("From the link of the mail.")
            @NotNull(message = "the token is needed")
            @Size(min = 20, max = 100, message = "take the whole link")
            String token,

            @Doc(value = "At least 12 characters.", format = "password")
            @NotNull(message = "a password is needed")
            @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password) {
        @Override
        public String toString() {
            return "PasswordResetConfirm";
        }
    }

    /** Where to go on. */
    @Schema
    public record PasswordResetDone(
            @Doc(format = "uri-reference") String loginUrl) {}

    @POST
    @Public
    @Consumes("application/json")
    @Endpoint(
            id = "requestPasswordReset",
            summary = "Ask for a new password by mail",
            description = "The answer is the same for every address. A mail goes out once a minute and five times a"
                    + " day at most.")
    @Returns(status = 202)
    public RestResponse<PasswordResetSent> request(Body<PasswordResetRequest> body) {
        PasswordResetRequest form = body.read();
        resets.request(form.email());
        return RestResponse.accepted(new PasswordResetSent(form.email()));
    }

    @POST
    @Public
    @Path("/confirm")
    @Consumes("application/json")
    @Endpoint(
            id = "confirmPasswordReset",
            summary = "Choose a new password",
            description = "The link works once, for an hour. All sessions of the person end.")
    public PasswordResetDone confirm(Body<PasswordResetConfirm> body) {
        PasswordResetConfirm form = body.read();
        return resets.confirm(form.token(), form.password());
    }
}
