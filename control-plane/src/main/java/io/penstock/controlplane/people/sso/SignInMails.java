package io.penstock.controlplane.people.sso;

import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.SignInRules;
import jakarta.inject.Singleton;
import java.util.Objects;

/** Queues the mails about an organisation's sign-in settings, in the transaction of the change. */
@Singleton
class SignInMails {
    private final MailQueue queue;
    private final Mails mails;

    SignInMails(MailQueue queue, Mails mails) {
        this.queue = queue;
        this.mails = mails;
    }

    void providerSaved(Scope scope, String issuer, String clientId, String domain) {
        String text = "Issuer: %s\nClient ID: %s\nRequired domain: %s"
                .formatted(issuer, clientId, Objects.toString(domain, "none"));
        queue.toOwners(scope, "Penstock single sign-on was changed", text + review(scope));
    }

    void providerRemoved(Scope scope, String issuer) {
        queue.toOwners(
                scope,
                "A Penstock single sign-on provider was removed",
                "Members can no longer sign in through " + issuer + "." + review(scope));
    }

    void providerSuspended(Scope scope, String issuer, String reason) {
        queue.toOwners(
                scope,
                "Penstock single sign-on is suspended",
                "Members cannot sign in through " + issuer + ": " + reason
                        + ".\n\nSign in with your password, and change the provider here:\n"
                        + mails.link("/orgs/" + scope.orgId() + "/sign-in"));
    }

    void requirementsChanged(Scope scope, SignInRules rules) {
        String text = "Single sign-on: %s\nSecond factor: %s\n\nSign in here:\n%s"
                .formatted(
                        required(rules.requireSso()),
                        required(rules.requireSecondFactor()),
                        mails.link(rules.requireSso() ? "/sso/" + scope.orgId() : "/auth/login"));
        queue.toMembers(scope, "Penstock sign-in requirements were changed", text);
    }

    private String review(Scope scope) {
        return "\n\nIf you did not expect this, review the settings:\n"
                + mails.link("/orgs/" + scope.orgId() + "/sign-in");
    }

    private static String required(boolean on) {
        return on ? "required" : "not required";
    }
}
