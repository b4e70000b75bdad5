package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.secondfactor.SecondFactors;
import io.penstock.controlplane.people.sso.IdentityBroker;
import io.penstock.controlplane.people.sso.SignInSettings;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.access.MemberSecrets.MemberSecret;
import io.penstock.controlplane.tenants.access.Members;
import io.penstock.controlplane.tenants.access.SecretsAtRemoval;
import io.penstock.controlplane.tenants.access.SecretsChoice;
import io.penstock.controlplane.tenants.org.Closing;
import io.penstock.controlplane.tenants.org.Organizations;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jboss.logging.Logger;

/**
 * The end of a person: memberships, roles and tokens end at once, the user of the identity provider is disabled and, 30 days later,
 * removed. Signing up again with the same address within that time brings the person back, without the memberships.
 */
@ApplicationScoped
public class Persons {
    private static final Logger LOG = Logger.getLogger(Persons.class);
    private static final Duration GRACE = Duration.ofDays(30);
    private static final int BATCH = 20;

    private final Tenancy tenancy;
    private final Organizations organizations;
    private final Members members;
    private final SecretsAtRemoval removal;
    private final AddressErasure erasure;
    private final Closing closing;
    private final UserDirectory directory;
    private final Users users;
    private final SecondFactors factors;
    private final SignInSettings signIn;
    private final IdentityBroker broker;
    private final Audit audit;
    private final Sql sql;
    private final Clock clock;

    Persons(
            Tenancy tenancy,
            Organizations organizations,
            Members members,
            SecretsAtRemoval removal,
            AddressErasure erasure,
            Closing closing,
            UserDirectory directory,
            Users users,
            SecondFactors factors,
            SignInSettings signIn,
            IdentityBroker broker,
            Audit audit,
            Sql sql,
            Clock clock) {
        this.tenancy = tenancy;
        this.organizations = organizations;
        this.members = members;
        this.removal = removal;
        this.erasure = erasure;
        this.closing = closing;
        this.directory = directory;
        this.users = users;
        this.factors = factors;
        this.signIn = signIn;
        this.broker = broker;
        this.audit = audit;
        this.sql = sql;
        this.clock = clock;
    }

    private record Due(String userId, String sub) {}

    /** Refused while an organisation would be left with members but no owner, or with accounts and nobody. */
    void delete(Principal who, SecretsChoice choice) {
        List<Organizations.Membership> joined = organizations.memberships(who);
        List<String> ownerless = new ArrayList<>();
        List<String> withAccounts = new ArrayList<>();
        List<String> closingWithSso = new ArrayList<>();
        List<MemberSecret> secrets = new ArrayList<>();
        for (Organizations.Membership membership : joined) {
            tenancy.onOrganization(who, membership.id(), scope -> {
                List<MemberSecret> shown = secretsLeftBehind(scope, who);
                SecretsAtRemoval.requireRights(scope, shown, choice);
                secrets.addAll(shown);
                if (members.isLastOwner(scope, who.userId())) {
                    if (members.count(scope) > 1 && !closing.isClosed(scope.orgId())) {
                        ownerless.add(scope.orgId());
                    } else if (accounts(scope) > 0) {
                        withAccounts.add(scope.orgId());
                    } else if (signIn.hasProvider(scope)) {
                        closingWithSso.add(scope.orgId());
                    }
                }
                return null;
            });
        }
        refuse(ErrorCode.LAST_OWNER, "Make somebody else owner of these organisations first.", ownerless);
        refuse(ErrorCode.HAS_DEPENDENTS, "Delete the accounts of these organisations first.", withAccounts);
        SecretsAtRemoval.requireChoice(secrets, choice);
        closingWithSso.forEach(broker::remove);
        joined.forEach(membership -> tenancy.onOrganization(who, membership.id(), scope -> leave(scope, who, choice)));
        erasure.elsewhere(who);
        directory.disable(who.sub());
        tenancy.asUser(who, () -> {
            forget(who);
            return null;
        });
    }

    private static void refuse(ErrorCode code, String detail, List<String> organizations) {
        if (!organizations.isEmpty()) {
            throw ProblemException.of(code, detail).param("organizations", organizations);
        }
    }

    /** An organisation that is closed, or closes with its last member, has no applications. */
    private List<MemberSecret> secretsLeftBehind(Scope scope, Principal who) {
        boolean ends = members.count(scope) == 1 || closing.isClosed(scope.orgId());
        return ends ? List.of() : removal.ofMember(scope, who.userId());
    }

    private Void leave(Scope scope, Principal who, SecretsChoice choice) {
        removal.settle(scope, who.userId(), who.email(), secretsLeftBehind(scope, who), choice);
        boolean last = members.count(scope) == 1;
        if (last) {
            closing.closeWithoutMail(scope);
        }
        members.removeDeleted(scope, who.userId(), !closing.isClosed(scope.orgId()));
        erasure.in(scope.orgId(), who);
        audit.success(
                scope,
                "member.removed",
                "/v1/orgs/" + scope.orgId() + "/members/" + who.userId(),
                Map.of("reason", "person deleted"));
        return null;
    }

    private long accounts(Scope scope) {
        return sql.one(
                "select count(*) from account where org_id = ?1 and deleted_at is null", Sql.LONG, scope.orgId());
    }

    private void forget(Principal who) {
        Instant now = clock.instant();
        factors.forget(who);
        sql.update(
                "update app_user set email = ?2, name = 'Deleted person', deleted_at = ?3 where id = ?1",
                who.userId(),
                who.userId() + "@deleted.invalid",
                now);
        // Who comes back gets a first organisation again.
        sql.update("delete from bootstrap where user_id = ?1", who.userId());
        sql.update(
                "insert into person_purge (user_id, sub, purge_at) values (?1, ?2, ?3)"
                        + " on conflict (user_id) do update set purge_at = excluded.purge_at",
                who.userId(),
                who.sub(),
                now.plus(GRACE));
    }

    /**
     * Whether this user is somebody's login, which whoever reads its mail must not take over. An administrator of the
     * provider can make a login without marking its address as verified.
     */
    public boolean hasLogin(UserDirectory.DirectoryUser user) {
        return user.verified() || users.exists(user.id()) || directory.isStaff(user.id());
    }

    /** A sign-up was confirmed for this user of the identity provider: if the person was deleted, it is not any more. */
    public void cameBack(String sub) {
        List<String> gone = tenancy.asSubject(
                sub,
                "",
                () -> sql.list(
                        "update app_user set deleted_at = null, profile_changed_at = null"
                                + " where sub = ?1 and deleted_at is not null returning id",
                        Sql.TEXT,
                        sub));
        for (String id : gone) {
            tenancy.asSubject(sub, id, () -> sql.update("delete from person_purge where user_id = ?1", id));
        }
    }

    @Scheduled(every = "${penstock.person-purge.every:1h}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void purge() {
        for (Due due : tenancy.worker(this::due)) {
            try {
                directory.delete(due.sub());
                tenancy.asSubject(due.sub(), due.userId(), () -> {
                    sql.update("delete from person_purge where user_id = ?1", due.userId());
                    return sql.update(
                            "update app_user set sub = ?2 where id = ?1", due.userId(), "deleted:" + due.userId());
                });
            } catch (RuntimeException failed) {
                LOG.warnf(
                        "a deleted person stays at the identity provider until the next round: %s", failed.toString());
            }
        }
    }

    private List<Due> due() {
        return sql.list(
                "select user_id, sub from person_purge where purge_at <= ?1 order by purge_at limit ?2",
                row -> new Due(row.getString(1), row.getString(2)),
                clock.instant(),
                BATCH);
    }
}
