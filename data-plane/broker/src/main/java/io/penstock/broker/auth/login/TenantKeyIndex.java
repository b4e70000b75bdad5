package io.penstock.broker.auth.login;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The tenant-held keys of the loaded accounts. It only decides who is told of a refused login. Thread-safe. */
public final class TenantKeyIndex {
    private final Map<String, Set<String>> accountsByKey = new HashMap<>();

    /** An account stays here after its last key is removed, so that it still sees the refusals of that key's users. */
    private final Map<String, List<String>> keysByAccount = new HashMap<>();

    public synchronized void update(AccountClaims account) {
        List<String> keys = account.signingKeys().stream()
                .map(SigningKey::key)
                .filter(key -> TenantKeys.isTenantHeld(account, key))
                .toList();
        if (!keys.isEmpty() || usesTenantKeys(account.subject())) {
            remove(account.subject());
            keysByAccount.put(account.subject(), keys);
            keys.forEach(key ->
                    accountsByKey.computeIfAbsent(key, _ -> new HashSet<>()).add(account.subject()));
        }
    }

    public synchronized void remove(String account) {
        for (String key : keysByAccount.getOrDefault(account, List.of())) {
            accountsByKey.computeIfPresent(key, (_, accounts) -> {
                accounts.remove(account);
                return accounts.isEmpty() ? null : accounts;
            });
        }
        keysByAccount.remove(account);
    }

    public synchronized boolean usesTenantKeys(String account) {
        return keysByAccount.containsKey(account);
    }

    public synchronized List<String> accountsOf(String key) {
        return List.copyOf(accountsByKey.getOrDefault(key, Set.of()));
    }
}
