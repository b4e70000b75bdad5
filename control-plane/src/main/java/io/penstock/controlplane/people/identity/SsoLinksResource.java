package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Public;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.sql.Sql;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jboss.resteasy.reactive.RestResponse;

/** Mails a person the sign-in URLs of their organisations. Only the mail tells whether the address has any. */
@Path("/v1/sso-links")
@Tag("sign-in")
@Produces("application/json")
@RunOnVirtualThread
public class SsoLinksResource {
    private final UserDirectory directory;
    private final Users users;
    private final Tenancy tenancy;
    private final Sql sql;
    private final Mails mails;
    private final MailQueue queue;
    private final Background background;

    /** Whose links to mail. */
    @Schema(input = true)
    public record SsoLinksRequest(
            @Doc(schema = "Email", required = true)
            @NotEmpty(message = "an e-mail address is needed")
            @Email(message = "this is not an e-mail address")
            @Size(max = 254, message = "at most 254 characters")
            String email) {
        public SsoLinksRequest {
            email = email == null ? null : Mailboxes.bare(email).toLowerCase(Locale.ROOT);
        }
    }

    SsoLinksResource(
            UserDirectory directory,
            Users users,
            Tenancy tenancy,
            Sql sql,
            Mails mails,
            MailQueue queue,
            Background background) {
        this.directory = directory;
        this.users = users;
        this.tenancy = tenancy;
        this.sql = sql;
        this.mails = mails;
        this.queue = queue;
        this.background = background;
    }

    @POST
    @Public
    @Consumes("application/json")
    @Endpoint(
            id = "requestSsoLinks",
            summary = "Ask for your single sign-on links by mail",
            description = "The answer is the same for every address. An address gets at most ten such mails a day.")
    public RestResponse<Void> request(Body<SsoLinksRequest> body) {
        Optional<UserDirectory.DirectoryUser> known =
                directory.findByEmail(body.read().email());
        background.run(
                "sso links", () -> known.flatMap(user -> users.find(user.id())).ifPresent(this::send));
        return RestResponse.noContent();
    }

    private void send(Principal who) {
        tenancy.asUser(who, () -> {
            List<String> links = sql.list(
                    "select o.name, o.id from organization o join membership m on m.org_id = o.id"
                            + " where m.user_id = ?1 and o.sso_issuer is not null order by o.name",
                    row -> "Sign in to " + row.getString(1).replaceAll("\\R", " ") + ":\n"
                            + mails.link("/sso/" + row.getString(2)),
                    who.userId());
            String text = links.isEmpty()
                    ? "None of your organisations has single sign-on. Sign in with your password:\n"
                            + mails.link("/auth/login")
                    : String.join("\n\n", links);
            queue.toPerson(
                    who, "Single sign-on to Penstock", text + "\n\nIf you did not ask for this mail, ignore it.");
            return null;
        });
    }
}
