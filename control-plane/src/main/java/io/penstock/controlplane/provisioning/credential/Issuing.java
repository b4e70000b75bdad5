package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.KeyType;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.Issued;
import io.penstock.controlplane.clients.broker.FirstSync;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Issues. The ledger row is there before account-service is asked and is settled after it answered; no transaction is open in between. A
 * seed passes through memory once and is stored nowhere.
 */
@ApplicationScoped
public class Issuing {
    /** Life of a JWT where neither the call nor the user says. */
    static final Duration DEFAULT_TTL = Duration.ofDays(90);

    static final Duration SHORTEST = Duration.ofMinutes(1);
    static final Duration LONGEST = Duration.ofDays(365);

    static final String CREDS = "creds";
    static final String PASSWORD = "password";

    private final CalloutRows callouts;
    private final Tenancy tenancy;
    private final UserRepository users;
    private final GroupRepository groups;
    private final IssuanceRepository issuances;
    private final CredentialViews views;
    private final AccountService accountService;
    private final FirstSync firstSync;
    private final TopicChanges topicChanges;
    private final UserIds userIds;
    private final Locator locator;
    private final Audit audit;
    private final RequestInfo request;
    private final Ids ids;
    private final Clock clock;

    Issuing(
            Tenancy tenancy,
            UserRepository users,
            GroupRepository groups,
            IssuanceRepository issuances,
            CredentialViews views,
            AccountService accountService,
            FirstSync firstSync,
            TopicChanges topicChanges,
            UserIds userIds,
            Locator locator,
            Audit audit,
            RequestInfo request,
            Ids ids,
            Clock clock,
            CalloutRows callouts) {
        this.callouts = callouts;
        this.tenancy = tenancy;
        this.users = users;
        this.groups = groups;
        this.issuances = issuances;
        this.views = views;
        this.accountService = accountService;
        this.firstSync = firstSync;
        this.topicChanges = topicChanges;
        this.userIds = userIds;
        this.locator = locator;
        this.audit = audit;
        this.request = request;
        this.ids = ids;
        this.clock = clock;
    }

    /** What came out; the secrets go to the caller and nowhere else. They are null when they were delivered before. */
    public record Result(
            CredentialViews.User user,
            CredentialViews.Issuance issuance,
            String jwt,
            String creds,
            String shortPassword,
            String password) {
        @Override
        public String toString() {
            return "Result[" + issuance.id() + "]";
        }
    }

    /** What to issue; all may be null. */
    record Options(String publicKey, Duration ttl, String issueKey, String format) {
        Options {
            if (format != null && !format.equals(CREDS) && !format.equals(PASSWORD)) {
                throw ProblemException.invalid("format", "enum", "creds or password");
            }
            if (PASSWORD.equals(format) && publicKey != null) {
                throw ProblemException.invalid("public_key", "conflict", "a password has no key; leave public_key out");
            }
        }

        boolean isPassword() {
            return PASSWORD.equals(format);
        }
    }

    private record Plan(UserEntity user, GroupEntity group, String issuanceId, List<String> tags, Result delivered) {}

    /** Null for the default of the user. */
    static Duration ttl(String text) {
        return text == null ? null : span("ttl", text, SHORTEST, LONGEST, "from 1m to 8760h");
    }

    static Duration span(String field, String text, Duration from, Duration to, String rule) {
        try {
            Duration span = Durations.parse(text);
            if (span.compareTo(from) >= 0 && span.compareTo(to) <= 0) {
                return span;
            }
        } catch (IllegalArgumentException malformed) {
            throw ProblemException.invalid(field, "duration", malformed.getMessage());
        }
        throw ProblemException.invalid(field, "range", rule);
    }

    Result issue(String userId, Options options) {
        Principal who = request.principal();
        Plan plan = tenancy.onResource(who, userId, scope -> plan(scope, userId, options));
        return plan.delivered() != null ? plan.delivered() : issue(who, plan, options);
    }

    /** What would be issued, in a transaction that is undone. */
    CredentialViews.Issuance planned(Scope scope, String userId, Options options) {
        DryRun.requireKey(KeyType.USER, "public_key", options.publicKey());
        Plan plan = plan(scope, userId, options);
        return plan.delivered() != null
                ? plan.delivered().issuance()
                : views.issuance(issuances.get(scope, plan.issuanceId()));
    }

    private Plan plan(Scope scope, String userId, Options options) {
        scope.require(Permission.CREDENTIALS_WRITE);
        UserEntity user = users.get(scope, userId);
        scope.requireGroup(user.groupId);
        if (options.publicKey() != null && !scope.groupLimit().isEmpty()) {
            // Revoking and enabling act on a key, so sharing one would reach the other group's credential.
            issuances
                    .ofKeys(user.accountId, options.publicKey(), clock.instant())
                    .forEach(other -> scope.requireGroup(other.groupId));
        }
        if (callouts.isServiceUser(user.accountId, userId)) {
            // This credential receives the tokens and passwords of everyone who logs in.
            scope.require(Permission.SIGNING_KEYS_WRITE);
        }
        Users.checkName(user.name);
        userIds.checkIssue(user);
        if (user.disabled) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "The user is disabled. Set disabled to false first.");
        }
        if (user.edgeSite && options.isPassword()) {
            throw ProblemException.invalid("format", "conflict", "an edge site needs a credentials file");
        }
        Optional<IssuanceEntity> earlier =
                options.issueKey() == null ? Optional.empty() : issuances.ofIssueKey(userId, options.issueKey());
        if (earlier.isPresent()) {
            Result delivered = new Result(views.user(user), views.issuance(earlier.get()), null, null, null, null);
            return new Plan(user, null, earlier.get().id, null, delivered);
        }
        IssuanceEntity row = new IssuanceEntity();
        row.id = ids.next("iss");
        row.orgId = scope.orgId();
        row.accountId = user.accountId;
        row.userId = user.id;
        row.userName = user.name;
        row.groupId = user.groupId;
        row.tags = user.tags;
        row.state = "pending";
        row.format = options.isPassword() ? PASSWORD : CREDS;
        row.channel = channel(scope.principal());
        row.issuedBy = scope.principal().label();
        row.issuedAt = clock.instant();
        row.issueKey = options.issueKey();
        locator.add(row.id, scope.orgId(), user.accountId);
        issuances.persistAndFlush(row);
        List<String> tags = UserTags.withFormerNames(UserTags.read(user.tags), issuances.formerNames(user));
        return new Plan(user, groups.get(scope, user.groupId), row.id, tags, null);
    }

    private static String channel(Principal who) {
        return who.token() == null ? "console" : "api";
    }

    private static Duration life(UserEntity user, Options options) {
        if (options.ttl() != null) {
            return options.ttl();
        }
        return user.jwtTtl == null ? DEFAULT_TTL : Durations.parse(user.jwtTtl);
    }

    private Result issue(Principal who, Plan plan, Options options) {
        try {
            firstSync.awaitGroup(plan.user().accountId, plan.group().id);
            Issued issued = accountService.issue(
                    new AccountService.Reason(who.userId(), "credential.issue", request.requestId()),
                    plan.user().accountId,
                    plan.group().id,
                    new AccountService.IssueCommand(
                            plan.user().id,
                            plan.issuanceId(),
                            plan.user().name,
                            options.publicKey(),
                            plan.tags(),
                            plan.user().rateLimits,
                            life(plan.user(), options).toSeconds(),
                            channel(who),
                            who.userId(),
                            options.isPassword()));
            return settle(who, plan, issued);
        } catch (RuntimeException failed) {
            tenancy.onResource(who, plan.user().accountId, scope -> {
                issuances.get(scope, plan.issuanceId()).state = "failed";
                String code = failed instanceof ProblemException problem
                        ? problem.code().code()
                        : "unavailable";
                audit.failure(
                        scope,
                        "credential.issued",
                        "/v1/users/" + plan.user().id,
                        Map.of("user", plan.user().name, "code", code));
                return null;
            });
            throw failed;
        }
    }

    private Result settle(Principal who, Plan plan, Issued issued) {
        return tenancy.onResource(who, plan.user().accountId, scope -> {
            IssuanceEntity row = issuances.get(scope, plan.issuanceId());
            row.state = "issued";
            row.userPublicKey = issued.userPublicKey();
            row.jti = issued.jti();
            row.issuedAt = issued.issuedAt() == null ? clock.instant() : issued.issuedAt();
            row.expiresAt = issued.expiresAt();
            // It is issued by now: another one issued at the same moment must not undo this.
            UserEntity user = users.held(scope, plan.user().id);
            user.state = "active";
            user.updatedAt = clock.instant();
            users.flush();
            if (!user.tags.equals(plan.user().tags)) {
                // The change may have reached account-service before this JWT was recorded there.
                topicChanges.note(scope, user);
            }
            audit.success(
                    scope,
                    "credential.issued",
                    "/v1/users/" + user.id,
                    Map.of(
                            "issuance_id",
                            row.id,
                            "user",
                            user.name,
                            "user_public_key",
                            issued.userPublicKey(),
                            "format",
                            row.format,
                            "seed_made_here",
                            issued.creds() != null));
            return new Result(
                    views.user(user),
                    views.issuance(row),
                    issued.jwt(),
                    issued.creds(),
                    issued.shortPassword(),
                    issued.password());
        });
    }

    /** The default of a rotation: a password if the user's valid credentials are all passwords, or without any, if the last was. */
    String formatOf(String userId) {
        return tenancy.onResource(request.principal(), userId, _ -> {
            List<IssuanceEntity> valid = issuances.open(userId).stream()
                    .filter(row -> row.expiresAt.isAfter(clock.instant()))
                    .toList();
            if (valid.isEmpty()) {
                return issuances.last(userId).map(row -> row.format).orElse(CREDS);
            }
            return valid.stream().allMatch(row -> PASSWORD.equals(row.format)) ? PASSWORD : CREDS;
        });
    }

    /** The ids of what is good now, for a caller who is about to revoke it. */
    List<String> openOf(String userId) {
        return tenancy.onResource(request.principal(), userId, scope -> {
            if (!scope.groupLimit().isEmpty()) {
                scope.requireGroup(users.get(scope, userId).groupId);
            }
            return issuances.open(userId).stream().map(row -> row.id).toList();
        });
    }
}
