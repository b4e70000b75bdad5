package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.platform.web.Self;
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
import jakarta.ws.rs.core.Response;
import java.util.Locale;

/** Changes the caller's name, address and password. */
@Path("/v1/me")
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
    private final Bodies bodies;

    ProfileResource(
            RequestInfo request,
            UserDirectory directory,
            Users users,
            Passwords passwords,
            EmailChanges emails,
            Sessions sessions,
            Bodies bodies) {
        this.request = request;
        this.directory = directory;
        this.users = users;
        this.passwords = passwords;
        this.emails = emails;
        this.sessions = sessions;
        this.bodies = bodies;
    }

    /** The name that other members see. */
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
    public record PasswordChange(
            @NotEmpty(message = "your password is needed") @Size(max = 128, message = "at most 128 characters")
            String currentPassword,

            @NotNull(message = "a password is needed") @Size(min = 12, max = 128, message = "12 to 128 characters")
            String password) {}

    /** The address to mail a code to. */
    public record EmailChange(
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @NotEmpty(message = "your password is needed") @Size(max = 128, message = "at most 128 characters")
            String currentPassword) {
        public EmailChange {
            email = normalised(email);
        }
    }

    /** The password is asked again, so that a reset stops a change that somebody else began. */
    public record EmailConfirm(
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email,

            @NotEmpty(message = "your password is needed") @Size(max = 128, message = "at most 128 characters")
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
    public Response changeName(byte[] body) {
        String name = bodies.read(body, NameChange.class).name();
        // If the second step fails, the next ID token brings the name.
        directory.rename(request.principal().sub(), name);
        users.rename(request.principal(), name);
        return Response.noContent().build();
    }

    @POST
    @Self
    @Path("/actions/change-password")
    public Response changePassword(@CookieParam(AuthResource.COOKIE) String session, byte[] body) {
        PasswordChange form = bodies.read(body, PasswordChange.class);
        passwords.change(request.principal(), form.currentPassword(), form.password());
        if (session != null) {
            sessions.end(session);
        }
        return Response.noContent().cookie(AuthResource.noCookie()).build();
    }

    @POST
    @Self
    @Path("/actions/change-email")
    public Response changeEmail(byte[] body) {
        EmailChange form = bodies.read(body, EmailChange.class);
        passwords.require(request.principal(), form.currentPassword());
        emails.request(request.principal(), form.email());
        return Response.noContent().build();
    }

    @POST
    @Self
    @Path("/actions/confirm-email")
    public Response confirmEmail(byte[] body) {
        EmailConfirm form = bodies.read(body, EmailConfirm.class);
        passwords.require(request.principal(), form.currentPassword());
        emails.confirm(request.principal(), form.email(), form.code());
        return Response.noContent().build();
    }

    private static String normalised(String email) {
        return email == null
                ? null
                : email.replaceAll("[\\p{Cf}\\h]", " ").strip().toLowerCase(Locale.ROOT);
    }
}
