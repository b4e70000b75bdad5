package io.penstock.server.config;

import io.penstock.broker.AccountRegistry;
import io.penstock.broker.auth.AccountConfig;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.server.config.value.Problems;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the settings of leaf links against the accounts. */
final class LeafValidator {
    private final OptionsDraft options;
    private final LeafReader.Draft leaves;
    private final Problems problems;

    private LeafValidator(OptionsDraft options, Problems problems) {
        this.options = options;
        this.leaves = options.leaves;
        this.problems = problems;
    }

    static void check(OptionsDraft options, Problems problems) {
        LeafValidator validator = new LeafValidator(options, problems);
        validator.users();
        validator.leaves.remotes.forEach(remote -> validator.requireAccount(remote.account(), "a leaf node remote"));
        validator.leaves.defaultDomains.forEach(validator::defaultDomain);
    }

    private void users() {
        if (options.hasOperator() && (!leaves.users.isEmpty() || leaves.account != null)) {
            problems.error("operator mode does not allow specifying users or an account in leafnode authorization");
            return;
        }
        if (leaves.tls != null && leaves.tls.mapToUser() && leaves.users.isEmpty()) {
            problems.error("verify_and_map of leaf nodes needs the users in leafnodes.authorization");
        }
        Stream.concat(Stream.of(leaves.account), leaves.users.stream().map(LeafListener.User::account))
                .filter(Objects::nonNull)
                .distinct()
                .forEach(account -> requireAccount(account, "leafnode authorization"));
    }

    private void requireAccount(String name, String where) {
        if (options.hasOperator()) {
            if (!NKeys.isPublicKey(KeyType.ACCOUNT, name)) {
                problems.error("operator mode requires account nkeys in " + where + ", not \"" + name + "\"");
            }
        } else if (!name.equals(AccountRegistry.GLOBAL)
                && !isSystem(name)
                && configured(name).isEmpty()) {
            problems.error("cannot find local account \"" + name + "\" specified in " + where);
        }
    }

    private boolean isSystem(String name) {
        return name.equals(Objects.requireNonNullElse(options.systemAccount, AccountRegistry.SYSTEM));
    }

    private Optional<AccountConfig> configured(String name) {
        return options.accounts.stream()
                .filter(account -> account.name().equals(name))
                .findFirst();
    }

    private void defaultDomain(String account, String domain) {
        requireAccount(account, "default_js_domain");
        boolean globalHasIt = account.equals(AccountRegistry.GLOBAL)
                && options.accounts.stream().allMatch(one -> isSystem(one.name()));
        boolean hasJetStream = options.jetStream
                && (globalHasIt
                        || configured(account).map(AccountConfig::jetStream).isPresent());
        if (isSystem(account)) {
            problems.error("system account \"" + account + "\" can not be in default_js_domain");
        } else if (hasJetStream && !domain.isEmpty()) {
            problems.error("default_js_domain contains account name \"" + account + "\" with enabled JetStream");
        }
    }
}
