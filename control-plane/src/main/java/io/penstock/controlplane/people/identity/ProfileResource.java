package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Self;
import io.penstock.support.mail.Mailboxes;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.CookieParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.Locale;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** Changes the caller's name, address and password. */
@Path("/v1/me")
@Tag("session")
@Produces("application/json")
@Consumes("application/json")
@RunOnVirtualThread
public class ProfileResource {
    private final RequestInfo request;
    private final UserDirectory directory;
    private final Users users;
    private final Passwords passwords;
    private final EmailChanges emails;
    private final Sessions sessions;

    ProfileResource(
            RequestInfo request,
            UserDirectory directory,
            Users users,
            Passwords passwords,
            EmailChanges emails,
            Sessions sessions) {
        this.request = request;
        this.directory = directory;
        this.users = users;
        this.passwords = passwords;
        this.emails = emails;
        this.sessions = sessions;
    }

    /** The name that other members see. */
    @Schema(input = true)
    public record NameChange(
            @NotBlank(message = "a name is needed")
            @Size(max = 100, message = "at most 100 characters")
            @Pattern(regexp = "[^\\p{Cc}\\p{Cs}\\u202a-\\u202e\\u2066-\\u2069]*", message = "no control characters")
            String name) {
        public NameChange {
            name = name == null
                    ? null
                    : name.replaceAll("[\\h\\v\\ufeff\\u200b]+", " ").strip();
        }
    }

    /** The present password and the new one. */
    @Schema(input = true)
    public record PasswordChange(
            @Doc(writeOnly = true, required = true)
            @NotEmpty(message = "your password is needed")
            @Size(max = 128, message = "at most 128 characters")
            String currentPassword,

            @Doc(writeOnly = true)
            @NotNull(message = "a password is needed")
            @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password) {}

    /** The address to mail a code to. */
    @Schema(input = true)
    public record EmailChange(
            @Doc(format = "email", required = true)
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @Doc(writeOnly = true, required = true)
            @NotEmpty(message = "your password is needed")
            @Size(max = 128, message = "at most 128 characters")
            String currentPassword) {
        public EmailChange {
            email = normalised(email);
        }
    }

    /** The password is asked again, so that a reset stops a change that somebody else began. */
    @Schema(input = true)
    public record EmailConfirm(
            @Doc(format = "email", required = true)
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @Doc(writeOnly = true, required = true)
            @NotEmpty(message = "your password is needed")
            @Size(max = 128, message = "at most 128 characters")
            String currentPassword,

            @NotBlank(message = "the code of the mail is needed") @Size(max = 64, message = "at most 64 characters")
            String code) {
        public EmailConfirm {
            email = normalised(email);
        }
    }

    @POST
    @Self
    @Path("/actions/change-name")
    @Endpoint(id = "changeName", summary = "Change your name", description = "Members of your organisations see it.")
    public RestResponse<Void> changeName(Body<NameChange> body) {
        String name = body.read().name();
        // If the second step fails, the next ID token brings the name.
        directory.rename(request.principal().sub(), name);
        users.rename(request.principal(), name);
        return RestResponse.noContent();
    }

    @POST
    @Self
    @Path("/actions/change-password")
    @Endpoint(
            id = "changePassword",
            summary = "Change your password",
            description = "Ends all your sessions, and removes the links to single sign-on. API tokens and credentials "
                    + "stay: see listOwnSecrets.")
    public RestResponse<Void> changePassword(
            @CookieParam(AuthResource.COOKIE) String session, Body<PasswordChange> body) {
        PasswordChange form = body.read();
        passwords.change(request.principal(), form.currentPassword(), form.password());
        if (session != null) {
            sessions.end(session);
        }
        return ResponseBuilder.<Void>noContent().cookie(AuthResource.noCookie()).build();
    }

    @POST
    @Self
    @Path("/actions/change-email")
    @Endpoint(
            id = "changeEmail",
            summary = "Mail a code to your new address",
            description = "The code works for 30 minutes and 5 tries; you get 5 a day. An address that has a login "
                    + "gets a mail without a code.")
    public RestResponse<Void> changeEmail(Body<EmailChange> body) {
        EmailChange form = body.read();
        passwords.require(request.principal(), form.currentPassword());
        emails.request(request.principal(), form.email());
        return RestResponse.noContent();
    }

    @POST
    @Self
    @Path("/actions/confirm-email")
    @Endpoint(
            id = "confirmEmail",
            summary = "Move your login to the new address",
            description = "The former address is told. Sessions and API tokens stay.")
    public RestResponse<Void> confirmEmail(Body<EmailConfirm> body) {
        EmailConfirm form = body.read();
        passwords.require(request.principal(), form.currentPassword());
        emails.confirm(request.principal(), form.email(), form.code());
        return RestResponse.noContent();
    }

    private static String normalised(String email) {
        return email == null
                ? null
                : Mailboxes.bare(email.replaceAll("\\p{Cf}", " ")).toLowerCase(Locale.ROOT);
    }
}
