package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.monitoring.alert.MemberChannels;
import io.penstock.controlplane.people.identity.UserDirectory.DirectoryUser;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.controlplane.tenants.plan.OwnerMoves;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Moves a login to another address. Only the mail says whether that address is taken. */
@Singleton
class EmailChanges {
    private final UserDirectory directory;
    private final Users users;
    private final Persons persons;
    private final EmailCodes codes;
    private final EmailChangeMails mails;
    private final PasswordResets resets;
    private final OwnerMoves owners;
    private final MemberChannels channels;
    private final Organizations organizations;
    private final Tenancy tenancy;
    private final Sql sql;
    private final Audit audit;

    EmailChanges(
            UserDirectory directory,
            Users users,
            Persons persons,
            EmailCodes codes,
            EmailChangeMails mails,
            PasswordResets resets,
            OwnerMoves owners,
            MemberChannels channels,
            Organizations organizations,
            Tenancy tenancy,
            Sql sql,
            Audit audit) {
        this.directory = directory;
        this.users = users;
        this.persons = persons;
        this.codes = codes;
        this.mails = mails;
        this.resets = resets;
        this.owners = owners;
        this.channels = channels;
        this.organizations = organizations;
        this.tenancy = tenancy;
        this.sql = sql;
        this.audit = audit;
    }

    void request(Principal who, String email) {
        if (email.equalsIgnoreCase(who.email())) {
            throw ProblemException.invalid("email", "other", "this is your address already");
        }
        boolean taken = otherHolder(who, email).filter(persons::hasLogin).isPresent();
        String code = codes.issue(who, email);
        if (taken) {
            mails.taken(email);
        } else {
            mails.code(email, code);
        }
    }

    void confirm(Principal who, String email, String code) {
        codes.require(who, email, code);
        otherHolder(who, email).ifPresent(this::removeUnused);
        owners.carry(who.email(), email);
        List<String> told = new ArrayList<>();
        Rollback.onFailure(
                () -> {
                    moveLogin(who, email);
                    resets.revoke(who.email());
                    for (Organizations.Membership membership : organizations.memberships(who)) {
                        tell(membership.id(), who, who.email(), email);
                        told.add(membership.id());
                    }
                    codes.spend(who);
                },
                () -> {
                    moveLogin(who, who.email());
                    told.forEach(org -> tell(org, who, email, who.email()));
                });
        mails.changed(who, email);
    }

    private void moveLogin(Principal who, String email) {
        directory.changeEmail(who.sub(), email);
        users.changeEmail(who, email);
    }

    private void tell(String org, Principal who, String from, String to) {
        tenancy.runAs(org, who, scope -> {
            channels.follow(scope, from, to);
            audit.success(
                    scope,
                    "member.email_changed",
                    "/v1/orgs/" + org + "/members/" + who.userId(),
                    Map.of("from", from, "to", to));
            owners.tellBilling(scope);
            return null;
        });
    }

    private Optional<DirectoryUser> otherHolder(Principal who, String email) {
        return directory.findByEmail(email).filter(user -> !user.id().equals(who.sub()));
    }

    /** An unconfirmed sign-up or a deleted person does not keep an address from whoever reads its mail. */
    private void removeUnused(DirectoryUser holder) {
        if (persons.hasLogin(holder)) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "This address has a login already.");
        }
        tenancy.anonymous(() -> sql.update(
                "update signup set state = 'superseded' where email = ?1 and state = 'pending'", holder.email()));
        directory.delete(holder.id());
    }
}
