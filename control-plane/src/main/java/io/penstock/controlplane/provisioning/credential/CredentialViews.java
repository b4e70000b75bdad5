package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.RateLimits;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.tenants.account.Accounts;
import io.penstock.controlplane.tenants.account.SyncView;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.support.web.Etags;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Groups, users and issuances as they are shown. Runs in its caller's transaction. */
@ApplicationScoped
public class CredentialViews {
    private final Accounts accounts;
    private final UserRepository users;
    private final GroupRepository groups;
    private final IssuanceRepository issuances;
    private final Clock clock;

    CredentialViews(
            Accounts accounts,
            UserRepository users,
            GroupRepository groups,
            IssuanceRepository issuances,
            Clock clock) {
        this.accounts = accounts;
        this.users = users;
        this.groups = groups;
        this.issuances = issuances;
        this.clock = clock;
    }

    /** A signing-key group. */
    @Schema
    public record SigningKeyGroup(
            @Doc(id = "skg") String id,
            @Doc(id = "acct") String accountId,
            @Doc(schema = "Slug") String name,
            String description,
            ScopeTemplate template,
            @Nullable @Doc("Current signing key (A…).") String publicKey,

            @Doc(
                    value = "Who holds the key's seed and signs user JWTs.",
                    values = {"service", "tenant"})
            String keyHolder,

            @Doc("Whether each user JWT brings its own permissions instead of the template's.")
            boolean unscoped,

            @Nullable Long version,
            long userCount,
            SyncView sync,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** A user. */
    @Schema
    public record User(
            @Doc(id = "usr") String id,
            @Doc(id = "acct") String accountId,
            @Doc(id = "skg") String signingKeyGroupId,
            String signingKeyGroupName,
            @Doc(schema = "UserName") String name,

            @Doc("No JWT is good or issued while true; those issued before are good again afterwards.")
            boolean disabled,

            @Nullable
            @Doc(
                    value = "Life of a JWT when an issue does not say; null is 2160h. A duration such as \"90s\", "
                            + "\"15m\", \"72h\", \"1h30m\".",
                    format = "duration-go")
            String jwtTtl,

            @Doc(
                    value =
                            "Such as `team:red`, for `{{tag(team)}}` in the group's template. They go into the next JWT.",
                    maxItems = 64,
                    maxLength = 256)
            List<String> tags,

            @Doc(
                    value = "The user's own rates, which hold beside the account's. They go into the next JWT.",
                    schema = "RateLimits")
            RateLimits rateLimits,

            @Doc(values = {"active", "disabled", "revoked"}) String state,
            long issuanceCount,
            @Nullable Instant lastIssuedAt,
            @Nullable @Doc("Latest end of what was issued.") Instant expiresAt,
            @Nullable Instant lastConnectedAt,
            Instant createdAt,
            Instant updatedAt,
            String etag)
            implements Shown {}

    /** An issuance. */
    @Schema
    public record Issuance(
            @Doc(id = "iss") String id,
            @Doc(id = "acct") String accountId,
            @Doc(id = "usr") String userId,
            String userName,
            @Doc(id = "skg") String signingKeyGroupId,
            @Nullable @Doc("U…") String userPublicKey,
            @Nullable String jti,

            @Doc(values = {"pending", "active", "expired", "revoked", "failed"})
            String state,

            @Doc(values = {Issuing.CREDS, Issuing.PASSWORD}) String format,
            @Doc(values = {"console", "api"}) String channel,
            @Doc("Person who asked.") String issuedBy,
            Instant issuedAt,
            @Nullable Instant expiresAt,
            @Nullable Instant revokedAt,

            @Nullable @Doc("When a rotation or a member's removal revokes it.")
            Instant revokeAt,

            @Nullable String issueKey,
            @Nullable Instant firstConnectedAt,
            @Nullable Instant lastConnectedAt) {}

    List<SigningKeyGroup> groups(List<GroupEntity> rows) {
        Map<String, Long> counts =
                users.countByGroup(rows.stream().map(row -> row.id).toList());
        return rows.stream()
                .map(row -> group(row, counts.getOrDefault(row.id, 0L)))
                .toList();
    }

    SigningKeyGroup group(GroupEntity row) {
        return groups(List.of(row)).getFirst();
    }

    private SigningKeyGroup group(GroupEntity row, long userCount) {
        return new SigningKeyGroup(
                row.id,
                row.accountId,
                row.name,
                row.description,
                accounts.template(row),
                row.publicKey,
                row.tenantHeld ? "tenant" : "service",
                row.unscoped,
                row.keyVersion,
                userCount,
                new SyncView(
                        row.desiredGeneration, row.observedGeneration, row.syncState, row.syncError, row.syncSince),
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }

    User user(UserEntity row) {
        return users(List.of(row)).getFirst();
    }

    List<User> users(List<UserEntity> rows) {
        Map<String, List<IssuanceEntity>> issued = issuances
                .ofUsers(rows.stream().map(row -> row.id).toList())
                .stream()
                .collect(Collectors.groupingBy(issuance -> issuance.userId));
        Map<String, String> names =
                groups
                        .list(
                                "id in ?1",
                                rows.stream().map(row -> row.groupId).distinct().toList())
                        .stream()
                        .collect(Collectors.toMap(group -> group.id, group -> group.name));
        return rows.stream()
                .map(row -> user(row, names.get(row.groupId), issued.getOrDefault(row.id, List.of())))
                .toList();
    }

    private static User user(UserEntity row, String groupName, List<IssuanceEntity> issued) {
        List<IssuanceEntity> given =
                issued.stream().filter(issuance -> issuance.jti != null).toList();
        return new User(
                row.id,
                row.accountId,
                row.groupId,
                groupName,
                row.name,
                row.disabled,
                row.jwtTtl,
                UserTags.read(row.tags),
                row.rateLimits,
                row.disabled ? "disabled" : row.state,
                given.size(),
                latest(given.stream(), issuance -> issuance.issuedAt),
                latest(
                        given.stream().filter(issuance -> "issued".equals(issuance.state)),
                        issuance -> issuance.expiresAt),
                latest(given.stream(), issuance -> issuance.lastConnectedAt),
                row.createdAt,
                row.updatedAt,
                Etags.ofVersion(row.version));
    }

    private static Instant latest(Stream<IssuanceEntity> issued, Function<IssuanceEntity, Instant> time) {
        return issued.map(time)
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    Issuance issuance(IssuanceEntity row) {
        boolean over = row.expiresAt != null && row.expiresAt.isBefore(clock.instant());
        String state = "issued".equals(row.state) ? (over ? "expired" : "active") : row.state;
        return new Issuance(
                row.id,
                row.accountId,
                row.userId,
                row.userName,
                row.groupId,
                row.userPublicKey,
                row.jti,
                state,
                row.format,
                row.channel,
                row.issuedBy,
                row.issuedAt,
                row.expiresAt,
                row.revokedAt,
                "issued".equals(row.state) ? row.revokeAt : null,
                row.issueKey,
                row.firstConnectedAt,
                row.lastConnectedAt);
    }
}
