package io.penstock.controlplane.people.signup;

import io.penstock.controlplane.people.identity.Persons;
import io.penstock.controlplane.people.identity.UserDirectory;
import io.penstock.controlplane.people.identity.UserDirectory.DirectoryUser;
import io.penstock.controlplane.people.identity.Users;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.access.Invitations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;

/**
 * Sign-up through an invitation. Its link was mailed to the address and so proves it. The person joins before the first sign-in, and
 * therefore gets no organisation of their own.
 */
@ApplicationScoped
class InvitedSignups {
    private final Invitations invitations;
    private final UserDirectory directory;
    private final Persons persons;
    private final Users users;
    private final SignupRepository signups;
    private final Tenancy tenancy;

    InvitedSignups(
            Invitations invitations,
            UserDirectory directory,
            Persons persons,
            Users users,
            SignupRepository signups,
            Tenancy tenancy) {
        this.invitations = invitations;
        this.directory = directory;
        this.persons = persons;
        this.users = users;
        this.signups = signups;
        this.tenancy = tenancy;
    }

    /** Makes the login, accepts the invitation and returns the address. Never replaces the password of an existing login. */
    String join(String token, String password) {
        String email = invitations.preview(token).email();
        Optional<DirectoryUser> known = directory.findByEmail(email);
        if (known.filter(persons::hasLogin).isPresent()) {
            throw ProblemException.of(
                    ErrorCode.ALREADY_EXISTS, "This address has a login already. Sign in, then accept the invitation.");
        }
        String id = known.map(DirectoryUser::id).orElseGet(() -> directory.createUnverified(email));
        directory.replacePassword(id, password);
        tenancy.anonymous(() -> {
            signups.supersede(email, "");
            return null;
        });
        directory.markVerified(id);
        persons.cameBack(id);
        invitations.accept(users.principal(id, email, email), token);
        return email;
    }
}
