package io.penstock.broker.resolver;

import io.penstock.broker.Account;
import io.penstock.broker.AccountRegistry;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.OpenRegions;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.sharing.Sharing;
import io.penstock.broker.sharing.SharingSpec;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.RateLimits;
import io.penstock.claims.Registered;
import io.penstock.claims.TenantKeys;
import io.penstock.protocol.SubjectMappings;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The accounts of operator mode that are in use here: found through the resolver when first needed, and kept in step with
 * every update. Accounts nobody uses are not loaded, except that a push loads an account of the managed service.
 *
 * <p>All changes run on one thread, the executor given; reading is safe from any.
 */
public final class AccountDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(AccountDirectory.class);

    private final AccountRegistry registry;

    private final AccountResolver resolver;
    private volatile TrustChain trust;
    private final DeviceDirectory devices;
    private final Sharing sharing;
    private final NewAccounts newAccounts;
    private final InstantSource clock;
    private final Executor executor;

    /** Written by the executor alone. */
    private volatile String cluster;

    /** Written by the executor alone. */
    private final Map<String, LoadedAccount> loaded = new ConcurrentHashMap<>();

    private final List<ClaimsListener> listeners = new CopyOnWriteArrayList<>();

    /**
     * @param executor one thread, on which everything that changes or blocks happens
     * @param cluster name of this server's cluster, or null
     */
    public AccountDirectory(
            AccountRegistry registry,
            AccountResolver resolver,
            TrustChain trust,
            Sharing sharing,
            NewAccounts newAccounts,
            InstantSource clock,
            Executor executor,
            String cluster) {
        this.registry = registry;
        this.resolver = resolver;
        this.trust = trust;
        this.devices = new DeviceDirectory(resolver, () -> this.trust, clock);
        this.sharing = sharing;
        this.newAccounts = newAccounts;
        this.clock = clock;
        this.executor = executor;
        this.cluster = cluster == null ? "" : cluster;
    }

    public void addListener(ClaimsListener listener) {
        listeners.add(listener);
    }

    public AccountResolver resolver() {
        return resolver;
    }

    public DeviceDirectory devices() {
        return devices;
    }

    public TrustChain trust() {
        return trust;
    }

    /** Takes the keys of a new operator JWT. On the executor. */
    public void setTrust(TrustChain next) {
        trust = next;
    }

    /** The account if it is in use here, else null. */
    public LoadedAccount find(String key) {
        return loaded.get(key);
    }

    public Collection<LoadedAccount> all() {
        return List.copyOf(loaded.values());
    }

    /** The account, found through the resolver if need be. Fails with {@link ClaimsException} when it cannot be used. */
    public CompletableFuture<LoadedAccount> lookup(String key) {
        LoadedAccount known = loaded.get(key);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<LoadedAccount> result = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                result.complete(load(key));
            } catch (ClaimsException | IOException | RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    /** As {@link #lookup}, but for a new account it completes only when the cluster can answer its JetStream requests. */
    public CompletableFuture<LoadedAccount> lookupForLogin(String key) {
        CompletableFuture<LoadedAccount> result = new CompletableFuture<>();
        var _ = lookup(key).whenComplete((found, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else {
                // The claims may have changed during the wait.
                var _ = newAccounts
                        .ready(found.account())
                        .thenCompose(_ -> lookup(key))
                        .whenComplete((current, gone) -> {
                            if (gone != null) {
                                result.completeExceptionally(gone);
                            } else {
                                result.complete(current);
                            }
                        });
            }
        });
        return result;
    }

    /** As {@link #lookup}, on the calling thread; for the start, before others use the directory. */
    public LoadedAccount load(String key) throws ClaimsException, IOException {
        LoadedAccount known = loaded.get(key);
        if (known != null) {
            return known;
        }
        Optional<String> jwt = resolver.fetch(key);
        if (jwt.isEmpty()) {
            throw new ClaimsException("account " + key + " is not known to the resolver");
        }
        AccountClaims claims = check(jwt.get());
        if (!claims.subject().equals(key)) {
            throw new ClaimsException("the resolver gave the JWT of " + claims.subject() + " for " + key);
        }
        LoadedAccount account = apply(claims, jwt.get());
        loadMissingExporters();
        return account;
    }

    // An import from an account nobody has used here brings that account in.
    private void loadMissingExporters() {
        boolean found;
        do {
            found = false;
            for (String exporter : sharing.missingExporters()) {
                found |= !loaded.containsKey(exporter) && tryLoad(exporter);
            }
        } while (found);
    }

    private boolean tryLoad(String exporter) {
        try {
            Optional<String> jwt = resolver.fetch(exporter);
            if (jwt.isEmpty()) {
                return false;
            }
            apply(check(jwt.get()), jwt.get());
            return true;
        } catch (ClaimsException | IOException e) {
            LOG.warn("account {} that others import from cannot be loaded: {}", exporter, e.getMessage());
            return false;
        }
    }

    /**
     * Lets a system account in whose JWT the resolver does not have, with no other rights than those of the system
     * account: users signed by its identity key can connect and push the JWT. For the start.
     */
    public LoadedAccount provisional(String key) throws ClaimsException {
        AccountClaims bare = AccountClaims.builder(key, "").build();
        Registered none = bare.registered();
        String issuer = trust.keys().stream().sorted().findFirst().orElseThrow();
        Registered issued = new Registered(none.audience(), 0, "", 0, issuer, none.name(), 0, none.subject());
        return apply(bare.withRegistered(issued), "");
    }

    /** Whether this node has a JWT of the account that was issued later. On the executor. */
    public boolean holdsNewer(AccountClaims claims) throws IOException {
        String account = claims.subject();
        LoadedAccount known = loaded.get(account);
        Optional<String> held = known != null
                ? Optional.of(known.jwt())
                : resolver.keepsAll() && !DeviceRecord.isKey(account) ? resolver.fetch(account) : Optional.empty();
        return held.isPresent()
                && JwtStamps.issuedAt(held.get()) > claims.registered().issuedAt();
    }

    /**
     * Takes a pushed JWT: keeps it durably, and puts it into force if the account is in use here. On the executor.
     *
     * @return whether it came into force (false when nobody uses the account here)
     */
    public boolean update(AccountClaims claims, String jwt) throws ClaimsException, IOException {
        if (DeviceRecord.isKey(claims.subject())) {
            devices.update(claims.subject(), jwt);
            return resolver.keepsAll();
        }
        boolean fresh = resolver.store(claims.subject(), jwt);
        LoadedAccount known = loaded.get(claims.subject());
        // The control plane uses a new account at once, in any region.
        boolean awaited =
                ClaimsToAccount.isManaged(claims) || sharing.missingExporters().contains(claims.subject());
        if (!fresh || (known == null && !awaited)) {
            return known != null;
        }
        if (known != null && !JwtStamps.replaces(jwt, known.jwt())) {
            return true;
        }
        apply(claims, jwt);
        loadMissingExporters();
        return true;
    }

    /**
     * Takes a JWT that another node holds, if it is to take the place of what is held here. On the executor.
     *
     * @return whether anything changed
     */
    public boolean merge(String jwt) throws ClaimsException, IOException {
        AccountClaims claims = check(jwt);
        String account = claims.subject();
        Optional<String> held = resolver.fetch(account);
        if (held.isPresent() && !JwtStamps.prevails(jwt, held.get())) {
            return false;
        }
        Long deleted = resolver.deletions().get(account);
        if (held.isEmpty() && deleted != null && deleted >= JwtStamps.issuedAt(jwt)) {
            return false;
        }
        var _ = update(claims, jwt);
        return true;
    }

    /** Puts into force the JWTs that were changed in the resolver behind our back, as by hand. On the executor. */
    public void refresh() {
        for (LoadedAccount known : all()) {
            String key = known.claims().subject();
            try {
                Optional<String> jwt = resolver.fetch(key);
                if (jwt.isPresent() && !jwt.get().equals(known.jwt())) {
                    AccountClaims claims = check(jwt.get());
                    if (!claims.subject().equals(key)) {
                        throw new ClaimsException("the resolver gave the JWT of " + claims.subject());
                    }
                    apply(claims, jwt.get());
                }
            } catch (ClaimsException | IOException e) {
                LOG.warn("account {} keeps the JWT that is in force: {}", key, e.getMessage());
            }
        }
        loadMissingExporters();
    }

    /** Chooses the destinations of mappings for another cluster name, which may be null. On the executor. */
    public void renameCluster(String name) throws ClaimsException {
        String next = name == null ? "" : name;
        if (next.equals(cluster)) {
            return;
        }
        cluster = next;
        for (LoadedAccount known : all()) {
            known.account().updateMappings(ClaimsToAccount.mappings(known.claims(), next));
        }
    }

    /** Deletes what another node has deleted, unless something newer is held here. On the executor. */
    public boolean mergeDeletion(String account, long issuedAt) throws IOException {
        Optional<String> held = resolver.fetch(account);
        return held.isPresent() && JwtStamps.issuedAt(held.get()) <= issuedAt && delete(account);
    }

    /** Decodes and verifies an account JWT. */
    AccountClaims check(String jwt) throws ClaimsException {
        AccountClaims claims = decode(jwt);
        validate(claims);
        return claims;
    }

    /** Decodes an account JWT whose signature is that of the issuer it names. */
    public static AccountClaims decode(String jwt) throws ClaimsException {
        try {
            return JwtDecoder.decodeAccount(jwt);
        } catch (InvalidTokenException e) {
            throw new ClaimsException(e.getMessage());
        }
    }

    /** Requires that claims are signed by the operator and make sense. */
    public void validate(AccountClaims claims) throws ClaimsException {
        validate(claims, trust);
    }

    /** The same under an operator JWT that may not be in force yet. */
    public void validate(AccountClaims claims, TrustChain by) throws ClaimsException {
        if (!by.trusts(claims.issuer())) {
            throw new ClaimsException(
                    by.isForbiddenIdentity(claims.issuer())
                            ? "operator requires issuer to be a signing key"
                            : "account JWT is not signed by a trusted operator");
        }
        // An expired account is still known: it is shown as such, and an update can bring it back.
        if (claims.validate(clock.instant()).isBlocking(false)) {
            throw new ClaimsException(claims.validate(clock.instant()).toString());
        }
        var _ = ClaimsToAccount.rates(claims);
    }

    private LoadedAccount apply(AccountClaims claims, String jwt) throws ClaimsException {
        String key = claims.subject();
        if (DeviceRecord.isKey(key)) {
            throw new ClaimsException(key + " is a device record, not an account");
        }
        SubjectMappings mappings = ClaimsToAccount.mappings(claims, cluster);
        SharingSpec shares = ClaimsToAccount.sharing(claims);
        RateLimits rates = ClaimsToAccount.rates(claims);
        boolean first = !loaded.containsKey(key);

        Account account = registry.getOrCreate(key);
        LoadedAccount now = new LoadedAccount(account, claims, jwt, clock.instant());
        // Before anything can be bound to the account by the new claims, its limits must stand.
        account.setPublicName(claims.registered().name());
        account.setManaged(!account.isSystem() && ClaimsToAccount.isManaged(claims));
        account.setTenantKeys(claims.tags().stream().anyMatch(tag -> tag.startsWith(TenantKeys.TAG_PREFIX)));
        // First, so that clients hear the reason and not that a limit of zero connections is reached.
        account.restrict(account.isSystem() ? Restriction.NONE : Restriction.of(claims.tags()));
        account.rateLimiter()
                .updateEgress(
                        account.isSystem() ? RateLimits.UNLIMITED : ClaimsToAccount.egressRate(claims),
                        System.nanoTime());
        account.updateLimits(ClaimsToAccount.limits(claims, account.isSystem() ? RateLimits.NONE : rates));
        account.updateMappings(mappings);
        account.setRegionLocal(OpenRegions.of(claims.tags()).local());
        account.updateTraceSampling(ClaimsToAccount.traceSampling(claims));
        JetStreamLimits jetStream = account.isSystem() ? null : ClaimsToAccount.jetStream(claims);
        if (jetStream != null && account.jetStream() == null) {
            newAccounts.add(key);
        }
        loaded.put(key, now);
        sharing.declare(key, shares);
        account.updateJetStream(jetStream);
        listeners.forEach(listener -> listener.applied(now, first));
        return now;
    }

    /** Deletes an account's JWT and forgets the account; its connections are closed. On the executor. */
    public boolean delete(String key) throws IOException {
        boolean deleted = resolver.delete(key);
        if (deleted) {
            registry.deleted(key);
            forget(key);
        }
        return deleted;
    }

    /** Takes an account out of use and closes its connections. On the executor. */
    public void forget(String key) {
        if (loaded.remove(key) != null) {
            sharing.withdraw(key);
            registry.remove(key);
        }
    }
}
