package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.mail.MailLimits;
import io.penstock.controlplane.platform.mail.Outbound;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.controlplane.tenants.access.InvitationResource.InvitationAccepted;
import io.penstock.controlplane.tenants.access.InvitationResource.InvitationCreate;
import io.penstock.controlplane.tenants.access.InvitationResource.InvitationPreview;
import io.penstock.controlplane.tenants.org.OrganizationRepository;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.plan.Room;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiFunction;

/** Invites people by mail. The link alone is not enough: the session's own address must be the invited one. */
@ApplicationScoped
public class Invitations {
    static final Duration LIFE = Duration.ofDays(7);
    static final Duration RESEND_GAP = Duration.ofSeconds(60);
    /** The first mail and five more. */
    static final int MAX_SENT = 6;

    private final Tenancy tenancy;
    private final InvitationRepository invitations;
    private final OrganizationRepository organizations;
    private final ProjectRepository projects;
    private final RoleAssignmentRepository assignments;
    private final RoleAssignments roles;
    private final Members members;
    private final PrincipalNames names;
    private final InvitationMails mails;
    private final MailLimits limits;
    private final Outbound outbound;
    private final Locator locator;
    private final Background background;
    private final Secrets secrets;
    private final Audit audit;
    private final Ids ids;
    private final Clock clock;
    private final Pool pool;
    private final Senders senders;

    Invitations(
            Tenancy tenancy,
            InvitationRepository invitations,
            OrganizationRepository organizations,
            ProjectRepository projects,
            RoleAssignmentRepository assignments,
            RoleAssignments roles,
            Members members,
            PrincipalNames names,
            InvitationMails mails,
            MailLimits limits,
            Outbound outbound,
            Locator locator,
            Background background,
            Secrets secrets,
            Audit audit,
            Ids ids,
            Clock clock,
            Pool pool,
            Senders senders) {
        this.tenancy = tenancy;
        this.invitations = invitations;
        this.organizations = organizations;
        this.projects = projects;
        this.assignments = assignments;
        this.roles = roles;
        this.members = members;
        this.names = names;
        this.mails = mails;
        this.limits = limits;
        this.outbound = outbound;
        this.locator = locator;
        this.background = background;
        this.secrets = secrets;
        this.audit = audit;
        this.ids = ids;
        this.clock = clock;
        this.pool = pool;
        this.senders = senders;
    }

    /** A row and the mail that is to go out when its transaction has ended. */
    record Sent(InvitationEntity row, Runnable mail) {}

    Outcome<Sent> create(Scope scope, InvitationCreate form) {
        Role role = RoleAssignmentResource.role(form.role());
        String project = project(scope, form.projectId());
        roles.requireMayGive(scope, role, project);
        senders.require(scope);
        String email = form.email().strip().toLowerCase(Locale.ROOT);
        if (names.memberByEmail(scope, email).isPresent()) {
            throw ProblemException.of(
                    ErrorCode.ALREADY_EXISTS, "The address belongs to a member already. Give the role to that member.");
        }
        Room room = pool.room(scope);
        Instant now = clock.instant();
        endExpired(scope, email, now);
        refuseSecond(scope, email, role, project);
        room.requireOneMore(Limit.MEMBERS);
        String token = secrets.token(32);
        InvitationEntity row = new InvitationEntity();
        row.id = ids.next("inv");
        row.orgId = scope.orgId();
        row.email = email;
        row.role = role.code();
        row.projectId = project;
        row.state(InvitationState.PENDING);
        row.secretHash = TokenFormat.hash(token);
        row.inviterId = scope.principal().userId();
        row.inviterName = scope.principal().label();
        row.sentCount = 1;
        row.lastSentAt = now;
        row.createdAt = now;
        row.expiresAt = now.plus(LIFE);
        invitations.persistAndFlush(row);
        locator.add(row.id, scope.orgId());
        return Outcome.of(new Sent(row, mail(scope, row, token)))
                .audited("invitation.created", row.path(), row.auditDetails());
    }

    private String project(Scope scope, String id) {
        if (id != null
                && projects.find("orgId = ?1 and id = ?2", scope.orgId(), id).count() == 0) {
            throw ProblemException.invalid("project_id", "exists", "the organisation has no such project");
        }
        return id;
    }

    private void refuseSecond(Scope scope, String email, Role role, String project) {
        for (InvitationEntity open : invitations.list(
                "orgId = ?1 and email = ?2 and role = ?3 and state = 'pending'", scope.orgId(), email, role.code())) {
            if (Objects.equals(open.projectId, project)) {
                throw ProblemException.of(
                                ErrorCode.ALREADY_EXISTS,
                                email + " is invited already. Send that invitation again, or revoke it.")
                        .param("invitation_id", open.id);
            }
        }
    }

    /** One that ran out must not stand in the way of a new one. */
    private void endExpired(Scope scope, String email, Instant now) {
        invitations.update(
                "state = 'revoked' where orgId = ?1 and email = ?2 and state = 'pending' and expiresAt <= ?3",
                scope.orgId(),
                email,
                now);
    }

    Outcome<Sent> resend(Scope scope, String id) {
        pool.lock(scope.orgId());
        InvitationEntity row = invitations.locked(scope, id);
        requireOpen(row.state(clock.instant()), true);
        roles.requireMayGive(scope, row.role(), row.projectId);
        senders.require(scope);
        requireSender(row);
        Instant now = clock.instant();
        long wait = Duration.between(now, row.lastSentAt.plus(RESEND_GAP)).toSeconds();
        if (wait > 0 || row.sentCount >= MAX_SENT) {
            long seconds = wait > 0 ? wait : Duration.ofDays(1).toSeconds();
            String next = row.sentCount >= MAX_SENT
                    ? "Revoke the invitation and make a new one."
                    : "Try again in " + wait + " s.";
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "The mail can be resent at most five times, a minute apart. " + next)
                    .header("Retry-After", Long.toString(seconds));
        }
        // Counted before the state is read: an invitation that expires in between is then checked, not missed.
        Room room = pool.room(scope);
        if (row.state(clock.instant()) == InvitationState.EXPIRED) {
            room.requireOneMore(Limit.MEMBERS);
        }
        String token = secrets.token(32);
        row.secretHash = TokenFormat.hash(token);
        row.sentCount++;
        row.lastSentAt = now;
        row.expiresAt = now.plus(LIFE);
        invitations.flush();
        return Outcome.of(new Sent(row, mail(scope, row, token)))
                .audited("invitation.sent_again", row.path(), row.auditDetails());
    }

    Outcome<InvitationEntity> revoke(InvitationEntity row) {
        InvitationState state = row.state(clock.instant());
        if (state == InvitationState.REVOKED) {
            return Outcome.of(row);
        }
        requireOpen(state, true);
        row.state(InvitationState.REVOKED);
        invitations.flush();
        return Outcome.of(row).audited("invitation.revoked", row.path(), row.auditDetails());
    }

    public InvitationPreview preview(String token) {
        return bySecret(
                token,
                (row, org) -> new InvitationPreview(
                        organizations.findById(org).name, row.email, row.role, row.inviterName, row.expiresAt));
    }

    public InvitationAccepted accept(Principal who, String token) {
        return bySecret(token, (row, org) -> {
            if (!row.email.equals(who.email().toLowerCase(Locale.ROOT))) {
                throw ProblemException.of(
                        ErrorCode.PERMISSION_DENIED,
                        "The invitation is for another address. Sign in with the address that the mail came to.");
            }
            Rights inviter = assignments.rights(org, row.inviterId);
            Scope scope = new Scope(org, null, who, Rights.NONE);
            members.add(scope, who);
            if (!roles.has(org, who.userId(), row.role(), row.projectId)) {
                roles.give(
                        new Scope(org, null, inviter(row), inviter),
                        Principal.Kind.USER,
                        who.userId(),
                        row.role(),
                        row.projectId);
            }
            row.state(InvitationState.ACCEPTED);
            row.acceptedAt = clock.instant();
            row.acceptedBy = who.userId();
            invitations.flush();
            audit.success(scope, "member.joined", "/v1/orgs/" + org + "/members/" + who.userId(), row.auditDetails());
            return new InvitationAccepted(org, organizations.findById(org).name, row.role);
        });
    }

    /** The role of an accepted invitation is given by whoever invited. */
    private static Principal inviter(InvitationEntity row) {
        return new Principal(row.inviterKind(), row.inviterId, "", null, row.inviterName, null);
    }

    /**
     * Checks again what may have changed since the mail: the invitation, the organisation and the sender. The row is
     * locked, so that of accepting twice, or accepting and revoking, one comes first.
     */
    private <T> T bySecret(String token, BiFunction<InvitationEntity, String, T> work) {
        String hash = TokenFormat.hash(token);
        return tenancy.bySecret(hash, () -> invitations.organizationOf(hash), org -> {
                    // The seat of an invitation that is about to expire must not be given away while it is accepted.
                    pool.lock(org);
                    // A removal must not miss a role that is given meanwhile.
                    roles.lock(org);
                    InvitationEntity row = invitations.lockedBySecret(hash).orElseThrow(ProblemException::notFound);
                    requireOpen(row.state(clock.instant()), false);
                    if (!"active".equals(organizations.findById(org).state)
                            || pool.standing(org).suspended()) {
                        throw ProblemException.of(ErrorCode.STATE_CONFLICT, "The organisation is not active.");
                    }
                    requireSender(row);
                    return work.apply(row, org);
                })
                .orElseThrow(ProblemException::notFound);
    }

    private void requireSender(InvitationEntity row) {
        if (senders.isStopped(row)
                || !RoleAssignments.mayGive(assignments.rights(row.orgId, row.inviterId), row.role(), row.projectId)) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "Whoever sent this invitation can no longer give its role. Another member must make a new one.");
        }
    }

    private static void requireOpen(InvitationState state, boolean evenExpired) {
        String why = switch (state) {
            case PENDING -> null;
            case EXPIRED -> evenExpired ? null : "The invitation is too old. Ask for it to be sent again.";
            case ACCEPTED -> "The invitation was accepted.";
            case REVOKED -> "The invitation was taken back.";
        };
        if (why != null) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, why).param("state", state.code());
        }
    }

    private Runnable mail(Scope scope, InvitationEntity row, String token) {
        String organization = organizations.findById(scope.orgId()).name;
        Recipient to = limits.admit(MailLimits.Kind.INVITATION, scope, row.email);
        outbound.add(scope.orgId(), Outbound.Kind.INVITATION, 1);
        String inviter = row.inviterName;
        String role = row.role;
        return () -> background.run("mail", () -> mails.invite(to, organization, inviter, role, token));
    }
}
