package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;

/** The mails about passwords. Text of users is not in them, so there is nothing to escape. */
@ApplicationScoped
public class PasswordMails {
    private final Mails mails;
    private final MailQueue queue;
    private final Tenancy tenancy;

    PasswordMails(Mails mails, MailQueue queue, Tenancy tenancy) {
        this.mails = mails;
        this.queue = queue;
        this.tenancy = tenancy;
    }

    void reset(String to, String token) {
        // In the fragment, which no server and no log on the way gets to see.
        String link = mails.link("/reset-password#token=" + token);
        String text = """
                Somebody, probably you, asked for a new password for Penstock.

                Open this link within an hour to choose one:
                %s

                If it was not you, ignore this mail: the password stays as it is.
                """.formatted(link);
        String html = "<p>Somebody, probably you, asked for a new password. The link works for an hour.</p>"
                + Mails.button(link, "Choose a new password")
                + Mails.note("If it was not you, ignore this mail: the password stays as it is.");
        mails.send(Recipient.confirmed(to), "A new password for Penstock", text, "Choose a new password", html);
    }

    void changed(Principal who) {
        String text = "The password of your login was changed, and all sessions were ended.\n\n"
                + "Tokens, credentials and invitations that your login made still work. Check them here:\n"
                + mails.link("/secrets")
                + "\n\nIf it was not you, choose another one now:\n" + mails.link("/forgot-password");
        tenancy.asUser(who, () -> {
            queue.toPerson(who, "Your Penstock password was changed", text);
            return null;
        });
    }
}
