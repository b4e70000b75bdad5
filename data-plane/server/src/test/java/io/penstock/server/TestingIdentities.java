package io.penstock.server;

import io.penstock.broker.Management;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Claims;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Permissions;
import io.penstock.claims.RateLimits;
import io.penstock.claims.Registered;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** An operator, its system account and an account with JetStream, with a credentials file for a user of each. */
public final class TestingIdentities {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final NKeyPair operator = pair(KeyType.OPERATOR);
    private final NKeyPair system = pair(KeyType.ACCOUNT);
    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final Map<String, NKeyPair> added = new HashMap<>();
    private final Path directory;

    /** Writes {@code sys.creds} and {@code a.creds}. */
    public TestingIdentities(Path directory) throws IOException {
        this.directory = directory;
        user("sys", system);
        user("a", account);
    }

    public static NKeyPair pair(KeyType type) {
        return NKeyPair.generate(type, RANDOM);
    }

    private String sign(Claims claims, NKeyPair by) {
        return JwtEncoder.encode(claims, by, Instant.now().getEpochSecond());
    }

    private void user(String name, NKeyPair of) throws IOException {
        user(name, of, UserLimits.UNLIMITED);
    }

    /** Writes {@code <name>.creds} for a user of the account with JetStream who has these rights to publish. */
    public void addUser(String name, List<String> allow, List<String> deny) throws IOException {
        Permissions permissions = new Permissions(new Permissions.Rules(allow, deny), Permissions.Rules.NONE, null);
        user(name, account, UserLimits.UNLIMITED.withPermissions(permissions));
    }

    /** Writes {@code <name>.creds} for a user of the account with JetStream or of an added one. */
    public void addUser(String name, String accountKey, Permissions permissions) throws IOException {
        user(name, added.getOrDefault(accountKey, account), UserLimits.UNLIMITED.withPermissions(permissions));
    }

    private void user(String name, NKeyPair of, UserLimits limits) throws IOException {
        NKeyPair user = pair(KeyType.USER);
        UserClaims claims = UserClaims.of(user.publicKey(), name, "", limits, List.of());
        Files.write(credentials(name), CredentialsFile.write(sign(claims, of), user.seed()));
    }

    /** Writes {@code management.creds}; returns the signing key that the account's claims need for it. */
    public SigningKey addManagement() throws IOException {
        NKeyPair key = pair(KeyType.ACCOUNT);
        NKeyPair user = pair(KeyType.USER);
        UserClaims claims = UserClaims.of(user.publicKey(), "management", account(), UserLimits.SCOPED, List.of());
        Files.write(credentials("management"), CredentialsFile.write(sign(claims, key), user.seed()));
        return new SigningKey(key.publicKey(), new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, ""));
    }

    /** Makes another account and writes {@code <name>.creds}; returns its public key. */
    public String addAccount(String name) throws IOException {
        NKeyPair key = pair(KeyType.ACCOUNT);
        user(name, key);
        added.put(key.publicKey(), key);
        return key.publicKey();
    }

    /** The claims of a new account on the Free plan, except that they allow bearer tokens. */
    public String freeAccountJwt(String key) {
        JetStreamClaimLimits jetStream =
                new JetStreamClaimLimits(256L << 20, 10L << 30, 100, 1_000, 20_000, -1, -1, false);
        List<String> tags = new ArrayList<>(new RateLimits(50_000, 50 << 20, 1_000, 200).toTags());
        tags.addAll(List.of("penstock.pooled_limits", "penstock.min_replicas:3", "penstock:default-replicas:3"));
        SigningKey.Scope management = new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, "");
        return signed(AccountClaims.builder(key, "free")
                .limits(new AccountLimits(10_000, -1, 1 << 20, 20, 20, true, false, 100, 4, jetStream, Map.of()))
                .signingKeys(List.of(new SigningKey(pair(KeyType.ACCOUNT).publicKey(), management)))
                .tags(tags)
                .build());
    }

    /** A bearer token for a new user of an account, valid on loopback. */
    public String bearerIn(NKeyPair of) {
        return bearer(of, pair(KeyType.USER), "127.0.0.0/8");
    }

    /** A bearer token of the system account that is valid only from this network. */
    public String systemBearer(String network) {
        return bearer(system, pair(KeyType.USER), network);
    }

    /** A bearer token for this user in the account with JetStream, valid on loopback. */
    public String bearer(NKeyPair user) {
        return bearer(account, user, "127.0.0.0/8");
    }

    private String bearer(NKeyPair of, NKeyPair user, String network) {
        UserLimits limits = new UserLimits(
                UserLimits.UNLIMITED.permissions(),
                List.of(network),
                List.of(),
                "",
                -1,
                -1,
                -1,
                true,
                false,
                List.of());
        return sign(UserClaims.of(user.publicKey(), "bearer", "", limits, List.of()), of);
    }

    public String signed(AccountClaims claims) {
        return sign(claims, operator);
    }

    public Path credentials(String name) {
        return directory.resolve(name + ".creds");
    }

    public String account() {
        return account.publicKey();
    }

    /** The JWT of the account with JetStream, which no node knows until it is pushed. */
    public String accountJwt(String... tags) {
        return accountJwt(
                AccountLimits.UNLIMITED.withJetStream(new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)),
                tags);
    }

    public String accountJwt(AccountLimits limits, String... tags) {
        return sign(
                AccountClaims.builder(account.publicKey(), "A")
                        .limits(limits)
                        .tags(List.of(tags))
                        .build(),
                operator);
    }

    /** The part of a node's file that makes it a node of this operator. */
    public String configuration(Path store) {
        return configuration(store, List.of());
    }

    public String configuration(Path store, List<String> signingKeys) {
        OperatorClaims claims = new OperatorClaims(
                Registered.about(operator.publicKey(), "testing"),
                2,
                List.of(),
                signingKeys,
                "",
                List.of(),
                system.publicKey(),
                "",
                false,
                Map.of());
        String own = sign(claims, operator);
        String sys = sign(AccountClaims.builder(system.publicKey(), "SYS").build(), operator);
        return """
                operator: %s
                system_account: %s
                resolver { type: full, dir: "%s", allow_delete: true, interval: "2m" }
                resolver_preload { %s: %s }
                """.formatted(own, system.publicKey(), store, system.publicKey(), sys);
    }
}
