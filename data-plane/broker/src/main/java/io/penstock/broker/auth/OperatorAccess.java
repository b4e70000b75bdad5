package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Broker;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.ServerIdentity;
import io.penstock.broker.management.ManagementServices;
import io.penstock.broker.resolver.AccountDirectory;
import io.penstock.broker.resolver.ClaimsException;
import io.penstock.broker.resolver.LoadedAccount;
import io.penstock.broker.resolver.NewAccounts;
import io.penstock.broker.resolver.ReplaceableResolver;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.resolver.Resolvers;
import io.penstock.broker.resolver.TrustChain;
import io.penstock.broker.system.AccountReports;
import io.penstock.broker.system.SystemAccount;
import io.penstock.broker.system.SystemServices;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accounts and users as JWTs under an operator. */
final class OperatorAccess extends AccessControl {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorAccess.class);

    /** Written by reloads, one at a time. */
    private volatile OperatorConfig config;

    /** Null when there is no system account. */
    private final String systemName;

    private final ReplaceableResolver resolver;
    private final AccountDirectory directory;
    private final OperatorAuthenticator authenticator;
    private final LiveUsers live;
    private final SystemAccount system;

    private OperatorAccess(
            Broker broker,
            InstantSource clock,
            Workers workers,
            OperatorConfig config,
            ReplaceableResolver resolver,
            TrustChain trust,
            String systemName)
            throws AuthConfigException {
        super(broker, clock, workers);
        this.config = config;
        this.systemName = systemName;
        this.resolver = resolver;
        this.directory = new AccountDirectory(
                broker.accounts(),
                resolver,
                trust,
                sharing,
                new NewAccounts(broker, workers.claims()),
                clock,
                workers.claims(),
                broker.identity().cluster());
        VerifiedTokens tokens = new VerifiedTokens();
        UserVerifier verifier =
                new UserVerifier(directory::trust, () -> broker.regions().own());
        OperatorCallout callout = new OperatorCallout(directory, verifier, workers.callouts(), clock);
        this.authenticator = new OperatorAuthenticator(
                directory,
                verifier,
                tokens,
                callout,
                config.pinnedAccounts(),
                config.defaultSentinel(),
                clock,
                workers.authentication());
        this.live = new LiveUsers(broker, directory, verifier, tokens, callout, clock, workers.claims());
        boolean hasSystem = systemName != null;
        if (hasSystem) {
            broker.accounts().setSystem(systemName);
            broker.accounts().removeUnusedDefaultSystem();
        }
        checkPreload(config, trust);
        loadDevices();
        if (hasSystem) {
            loadSystem(systemName);
        }
        this.system = SystemAccount.start(broker, sharing, directory, workers.claims(), clock, hasSystem);
        directory.all().forEach(account -> system.accountAdded(account.account()));
        directory.addListener((account, first) -> {
            if (first) {
                // An account of this name may have been here before; its services went with it.
                system.accountRemoved(account.account().name());
                system.accountAdded(account.account());
            }
        });
        if (hasSystem) {
            ManagementServices.start(broker, directory, new ScopedRules(), clock, workers.claims());
        }
        directory.addListener(live);
        directory.devices().addListener(live::deviceChanged);
        var _ = workers.claims().scheduleWithFixedDelay(directory.devices()::removeExpired, 1, 1, TimeUnit.MINUTES);
        broker.accounts().onRemoved(live::removed);
        broker.accounts().onRemoved(authenticator::removed);
        broker.addEvents(live);
        broker.setAuthenticator(authenticator);
    }

    static AccessControl create(Broker broker, AuthConfig config, InstantSource clock, Workers workers)
            throws AuthConfigException {
        OperatorConfig operator = config.operator();
        refuseMixture(config);
        try {
            TrustChain trust = TrustChain.of(
                    operator.operatorJwts(), operator.trustedKeys(), ServerIdentity.PROTOCOL_VERSION, clock.instant());
            String systemName = systemName(config, trust);
            ReplaceableResolver resolver =
                    new ReplaceableResolver(Resolvers.open(operator.resolver(), operator.preload()));
            return new OperatorAccess(broker, clock, workers, operator, resolver, trust, systemName);
        } catch (IllegalArgumentException | IOException e) {
            throw new AuthConfigException(e.getMessage(), e);
        }
    }

    private static void refuseMixture(AuthConfig config) throws AuthConfigException {
        AuthorizationConfig authorization = config.authorization();
        if (!config.accounts().isEmpty()
                || !authorization.users().isEmpty()
                || authorization.user() != null
                || authorization.token() != null) {
            throw new AuthConfigException(
                    "operator mode takes accounts and users from JWTs; remove accounts, users, user"
                            + " and token from the configuration");
        }
        if (authorization.callout() != null) {
            throw new AuthConfigException(
                    "operators do not allow authorization callouts to be configured directly; set authorization in the account's JWT");
        }
        if (config.noAuthUser() != null) {
            throw new AuthConfigException("no_auth_user not compatible with Trusted Operator; remove one of them");
        }
        if (config.operator().resolver() == null) {
            throw new AuthConfigException(
                    "operators require an account resolver to be configured; add resolver: MEMORY or resolver { type: full"
                            + " … }");
        }
        for (String pinned : config.operator().pinnedAccounts()) {
            if (!NKeys.isPublicKey(KeyType.ACCOUNT, pinned)) {
                throw new AuthConfigException(
                        "resolver_pinned_accounts: \"" + pinned + "\" is not an account's public key");
            }
        }
    }

    private static String systemName(AuthConfig config, TrustChain trust) throws AuthConfigException {
        if (config.systemAccountDisabled()) {
            return null;
        }
        String named = config.systemAccount();
        if (named != null && !trust.systemAccount().isEmpty() && !named.equals(trust.systemAccount())) {
            throw new AuthConfigException("system_account in config and operator JWT must be identical: " + named
                    + " and " + trust.systemAccount());
        }
        if (named != null) {
            return named;
        }
        return trust.systemAccount().isEmpty() ? null : trust.systemAccount();
    }

    private void checkPreload(OperatorConfig from, TrustChain trust) throws AuthConfigException {
        for (Map.Entry<String, String> entry : from.preload().entrySet()) {
            try {
                String subject = AccountDirectory.decode(entry.getValue()).subject();
                if (!subject.equals(entry.getKey())) {
                    throw new AuthConfigException(
                            "resolver_preload: the JWT under " + entry.getKey() + " is that of " + subject);
                }
                directory.validate(AccountDirectory.decode(entry.getValue()), trust);
            } catch (ClaimsException e) {
                throw new AuthConfigException("resolver_preload: JWT of " + entry.getKey() + ": " + e.getMessage(), e);
            }
        }
    }

    private void loadDevices() throws AuthConfigException {
        try {
            directory.devices().load();
        } catch (IOException e) {
            throw new AuthConfigException("resolver: the device records cannot be read: " + e.getMessage(), e);
        }
    }

    private void loadSystem(String name) throws AuthConfigException {
        try {
            if (resolver.keepsAll() && resolver.fetch(name).isEmpty()) {
                LOG.warn(
                        "system account {} is not in the resolver's folder yet: users signed by its identity key may"
                                + " connect and push its JWT",
                        name);
                var _ = directory.provisional(name);
            } else {
                directory.load(name);
            }
        } catch (ClaimsException | IOException e) {
            throw new AuthConfigException(
                    "system account " + name + ": " + e.getMessage() + "; put its JWT into resolver_preload", e);
        }
    }

    @Override
    public SystemServices services() {
        return system.services();
    }

    @Override
    public AccountReports reports() {
        return system.reports();
    }

    @Override
    public void reload(AuthConfig next) throws AuthConfigException {
        OperatorConfig operator = next.operator();
        if (operator == null
                || !TrustChain.sameOperators(operator.operatorJwts(), config.operatorJwts())
                || !Set.copyOf(operator.trustedKeys()).equals(Set.copyOf(config.trustedKeys()))
                || !config.resolver().kind().reloadsTo(operator.resolver().kind())) {
            throw new AuthConfigException(
                    "config reload not supported for TrustedOperators, TrustedKeys or AccountResolver; restart the server");
        }
        refuseMixture(next);
        TrustChain trust = trustOf(operator);
        String nextSystem = systemName(next, trust);
        if (!Objects.equals(nextSystem, systemName)) {
            throw new AuthConfigException(
                    "config reload not supported for SystemAccount: old=" + systemName + ", new=" + nextSystem);
        }
        checkPreload(operator, trust);
        try {
            workers.claims().submit(() -> reloadAccounts(operator, trust)).get();
        } catch (ExecutionException e) {
            throw new AuthConfigException("resolver: " + e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AuthConfigException("interrupted while reloading the resolver", e);
        }
        authenticator.reload(operator.pinnedAccounts(), operator.defaultSentinel());
        closeRefused(operator);
        config = operator;
    }

    private TrustChain trustOf(OperatorConfig next) throws AuthConfigException {
        if (Set.copyOf(next.operatorJwts()).equals(Set.copyOf(config.operatorJwts()))) {
            return directory.trust();
        }
        try {
            return TrustChain.of(
                    next.operatorJwts(), next.trustedKeys(), ServerIdentity.PROTOCOL_VERSION, clock.instant());
        } catch (IllegalArgumentException e) {
            throw new AuthConfigException(e.getMessage(), e);
        }
    }

    /** Closes the users that a new operator JWT does not admit. Their accounts stay until a trusted JWT is pushed. */
    private void recheckAccounts() throws ClaimsException {
        for (LoadedAccount account : directory.all()) {
            if (account.isProvisional()) {
                var _ = directory.provisional(account.key());
                continue;
            }
            if (!directory.trust().trusts(account.claims().issuer())) {
                LOG.warn("account {} is signed by a key that the operator has dropped", account.key());
            }
            live.applied(account, false);
        }
    }

    private Void reloadAccounts(OperatorConfig next, TrustChain trust) throws ClaimsException, IOException {
        if (!next.resolver().equals(config.resolver())) {
            resolver.replace(Resolvers.open(next.resolver(), next.preload()));
        }
        boolean otherTrust = !trust.equals(directory.trust());
        directory.setTrust(trust);
        for (String jwt : next.preload().values()) {
            directory.update(AccountDirectory.decode(jwt), jwt);
        }
        if (next.resolver().kind() == ResolverConfig.Kind.MEMORY) {
            for (String account : config.preload().keySet()) {
                if (!next.preload().containsKey(account) && !account.equals(systemName)) {
                    directory.delete(account);
                }
            }
        }
        boolean otherKind = next.resolver().kind() != config.resolver().kind();
        if (otherKind && next.resolver().kind() == ResolverConfig.Kind.MEMORY) {
            forgetAllBut(next.preload().keySet());
        }
        if (otherKind || resolver.keepsAll()) {
            directory.devices().load();
            directory.refresh();
        }
        directory.renameCluster(broker.identity().cluster());
        if (otherTrust) {
            recheckAccounts();
        }
        return null;
    }

    private void forgetAllBut(Set<String> kept) {
        for (LoadedAccount known : directory.all()) {
            String account = known.claims().subject();
            if (!kept.contains(account) && !account.equals(systemName)) {
                directory.forget(account);
            }
        }
    }

    /** Whether the client itself presented the JWT that led to its callout. */
    private static boolean isOwnSentinel(Connection connection, Identity.Grant grant) {
        String jwt = connection.request().jwt();
        try {
            return jwt != null && JwtDecoder.decodeUser(jwt).equals(grant.sentinel());
        } catch (InvalidTokenException _) {
            return false;
        }
    }

    /** Closes the connections of accounts that are no longer pinned, and those let in by a sentinel that is gone. */
    private void closeRefused(OperatorConfig next) {
        String sentinel = config.defaultSentinel();
        boolean sentinelGone = sentinel != null && !sentinel.equals(next.defaultSentinel());
        for (Connection connection : broker.connections()) {
            Account account = connection.account();
            if (account == null) {
                continue;
            }
            Identity.Grant grant = connection.identity().grant();
            boolean unpinned = !next.pinnedAccounts().isEmpty()
                    && (!next.pinnedAccounts().contains(account.name())
                            || (grant != null && !next.pinnedAccounts().contains(grant.account())));
            boolean bySentinel = sentinelGone
                    && (grant == null
                            ? sentinel.equals(connection.identity().jwt())
                            : !isOwnSentinel(connection, grant))
                    && !sentinel.equals(connection.request().jwt());
            if (unpinned || bySentinel) {
                connection.close(ClosedReason.AUTHENTICATION_FAILURE, AuthResult.VIOLATION);
            }
        }
    }

    @Override
    public CompletionStage<Account> account(String name) {
        return directory.lookup(name).thenApply(LoadedAccount::account);
    }

    @Override
    public void close() {
        system.close();
        super.close();
        resolver.close();
    }
}
