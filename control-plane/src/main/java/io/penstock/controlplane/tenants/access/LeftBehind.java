package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Scope;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Tells the owners what only they can end after a person has lost rights. A webhook's receiver accepts its secret until
 * they change it there, and only they can tell an invited colleague from the person's second login. Runs in its caller's
 * transaction, while the person is still a member.
 */
@Singleton
class LeftBehind {
    private static final int MOST_NAMED = 100;

    private final MemberSecrets secrets;
    private final PrincipalNames names;
    private final MailQueue mails;

    LeftBehind(MemberSecrets secrets, PrincipalNames names, MailQueue mails) {
        this.secrets = secrets;
        this.names = names;
        this.mails = mails;
    }

    /** Names what the rights {@code left} could not make. Sends nothing if there is none. */
    void tellOwners(Scope scope, String principalId, Rights left) {
        names.find(scope, principalId)
                .filter(principal -> principal.kind().equals("user"))
                .ifPresent(person -> tellOwners(scope, person, left));
    }

    private void tellOwners(Scope scope, PrincipalNames.PrincipalRef person, Rights left) {
        String text = section(
                        "They can know the signing secrets of these alert webhooks. Rotate each, and give its receiver"
                                + " the new secret:",
                        left.allows(Permission.ACCOUNTS_WRITE, null) ? List.of() : secrets.webhooks(scope, person.id()))
                + section(
                        "These members joined by an invitation from them, or from a token that they had. Remove any"
                                + " whom you do not know:",
                        left.allows(Permission.MEMBERS_WRITE, null)
                                ? List.of()
                                : secrets.invitedMembers(scope, person.id()));
        if (!text.isEmpty()) {
            mails.toOwners(
                    scope,
                    "Check what a member of your Penstock organisation left behind",
                    person.name() + " has lost a role or is no longer a member." + text);
        }
    }

    private static String section(String heading, List<String> items) {
        if (items.isEmpty()) {
            return "";
        }
        String more = items.size() > MOST_NAMED ? "\n- and " + (items.size() - MOST_NAMED) + " more" : "";
        return items.stream().limit(MOST_NAMED).collect(Collectors.joining("\n- ", "\n\n" + heading + "\n\n- ", more));
    }
}
