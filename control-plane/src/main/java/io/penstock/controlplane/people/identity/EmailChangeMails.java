package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.web.Background;
import jakarta.inject.Singleton;

/** The mails about a change of address, sent after the answer. */
@Singleton
class EmailChangeMails {
    private static final String IGNORE = "If it was not you, ignore this mail.";

    private final Mails mails;
    private final Background background;

    EmailChangeMails(Mails mails, Background background) {
        this.mails = mails;
        this.background = background;
    }

    void code(String to, String code) {
        send(
                to,
                "Confirm your new Penstock address",
                "Enter this code on your profile page within " + EmailCodes.LIFE.toMinutes() + " minutes: " + code,
                IGNORE);
    }

    void taken(String to) {
        send(
                to,
                "This address has a Penstock login already",
                "Somebody asked to move another login to this address. An address can have only one, so nothing changes.",
                IGNORE);
    }

    void changed(String former, String present) {
        send(
                former,
                "Your Penstock address was changed",
                "Your login now has the address " + present + ".",
                "If it was not you, somebody knows your password. Contact support and your organisation's owners now.");
    }

    private void send(String to, String subject, String text, String note) {
        String html = "<p>" + Mails.escaped(text) + "</p>" + Mails.note(note);
        background.run("mail", () -> mails.send(to, subject, text + "\n\n" + note + "\n", subject, html));
    }
}
