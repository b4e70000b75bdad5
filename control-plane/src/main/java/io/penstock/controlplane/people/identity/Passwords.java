package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;

/** Checks and changes the password of a person who is signed in. */
@Singleton
class Passwords {
    private final UserDirectory directory;
    private final PasswordResets resets;
    private final PasswordMails mails;
    private final MemberAudit audit;
    private final Sessions sessions;

    Passwords(
            UserDirectory directory, PasswordResets resets, PasswordMails mails, MemberAudit audit, Sessions sessions) {
        this.directory = directory;
        this.resets = resets;
        this.mails = mails;
        this.audit = audit;
        this.sessions = sessions;
    }

    void require(Principal who, String current) {
        if (!directory.isPassword(who.sub(), current)) {
            throw ProblemException.invalid(
                    "current_password",
                    "match",
                    "this is not your password, or it is locked for some minutes after wrong tries");
        }
    }

    void change(Principal who, String current, String password) {
        require(who, current);
        resets.revoke(who.email());
        directory.replacePassword(who.sub(), password);
        Rollback.onFailure(() -> directory.endSessions(who.sub()), () -> directory.replacePassword(who.sub(), current));
        sessions.endAll(who.sub());
        mails.changed(who);
        audit.record(who, "member.password_changed");
    }
}
