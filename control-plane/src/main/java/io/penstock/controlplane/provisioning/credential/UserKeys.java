package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.group.GroupRepository;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Relates the public keys that the broker knows to users and issuances. Runs in its caller's transaction. */
@ApplicationScoped
public class UserKeys {
    /** The keys of one user that are looked for in the broker: the valid ones first, then the newest. */
    static final int MAX_KEYS = 5_000;

    private final GroupRepository signingGroups;
    private final UserRepository users;
    private final IssuanceRepository issuances;
    private final DeviceGroups deviceGroups;
    private final Clock clock;

    UserKeys(
            UserRepository users,
            IssuanceRepository issuances,
            DeviceGroups deviceGroups,
            Clock clock,
            GroupRepository signingGroups) {
        this.signingGroups = signingGroups;
        this.users = users;
        this.issuances = issuances;
        this.deviceGroups = deviceGroups;
        this.clock = clock;
    }

    /** The issuances of some keys, by id those of their users that are MQTT devices, and the ids of groups by signing key. */
    public record Owners(
            Map<String, List<IssuanceEntity>> byKey, Map<String, UserEntity> devices, Map<String, String> groupIds) {

        public Optional<UserEntity> device(String key) {
            return of(key, Instant.MAX).map(one -> devices.get(one.userId));
        }
        /** Of several JWTs of a key, a client is taken to use the newest that existed when it connected. */
        public Optional<IssuanceEntity> of(String key, Instant connectedAt) {
            return byKey.getOrDefault(key, List.of()).stream()
                    .max(Comparator.comparing((IssuanceEntity one) -> !one.issuedAt.isAfter(connectedAt))
                            .thenComparing(one -> one.issuedAt));
        }
    }

    /**
     * What a user logs in with: its newest valid JWT, or what the next one would hold.
     *
     * @param key null when there is no valid JWT
     */
    public record Login(UserEntity user, String key, String name, List<String> tags, Instant expiresAt) {}

    public Owners owners(String accountId, Collection<String> keys) {
        return owners(accountId, keys, List.of());
    }

    public Owners owners(String accountId, Collection<String> keys, Collection<String> issuers) {
        List<IssuanceEntity> found =
                keys.isEmpty() ? List.of() : issuances.list("accountId = ?1 and userPublicKey in ?2", accountId, keys);
        List<String> groups = found.isEmpty() ? List.of() : deviceGroups.ids(accountId);
        List<UserEntity> devices = groups.isEmpty()
                ? List.of()
                : users.list(
                        "id in ?1 and groupId in ?2 and deletedAt is null",
                        found.stream().map(one -> one.userId).distinct().toList(),
                        groups);
        return new Owners(
                found.stream().collect(Collectors.groupingBy(one -> one.userPublicKey)),
                devices.stream().collect(Collectors.toMap(one -> one.id, one -> one)),
                issuers.isEmpty()
                        ? Map.of()
                        : signingGroups.list("accountId = ?1 and publicKey in ?2", accountId, issuers).stream()
                                .collect(Collectors.toMap(one -> one.publicKey, one -> one.id, (first, _) -> first)));
    }

    /** The keys of a user or of one issuance of the account; none for an unknown id. */
    public List<String> keys(String accountId, String userOrIssuanceId) {
        return issuances
                .find(
                        "accountId = ?1 and (userId = ?2 or id = ?2) and userPublicKey is not null"
                                + " order by state, id desc",
                        accountId,
                        userOrIssuanceId)
                .page(0, MAX_KEYS)
                .stream()
                .map(one -> one.userPublicKey)
                .distinct()
                .toList();
    }

    /** The JWTs that these users were given: those not revoked first, then the newest. */
    public List<IssuanceEntity> issuedTo(Collection<String> userIds) {
        return userIds.isEmpty()
                ? List.of()
                : issuances
                        .find("userId in ?1 and userPublicKey is not null order by state, id desc", userIds)
                        .page(0, MAX_KEYS)
                        .list();
    }

    public boolean isValid(IssuanceEntity one) {
        return "issued".equals(one.state) && (one.expiresAt == null || one.expiresAt.isAfter(clock.instant()));
    }

    public Login login(Scope scope, String userId) {
        UserEntity user = users.get(scope, userId);
        return issuances.open(userId).reversed().stream()
                .filter(this::isValid)
                .findFirst()
                .map(one -> new Login(
                        user,
                        one.userPublicKey,
                        one.userName,
                        UserTags.read(one.tags == null ? user.tags : one.tags),
                        one.expiresAt))
                .orElseGet(() -> new Login(user, null, user.name, UserTags.read(user.tags), null));
    }
}
