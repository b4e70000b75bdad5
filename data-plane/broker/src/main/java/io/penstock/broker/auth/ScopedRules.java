package io.penstock.broker.auth;

import io.penstock.broker.management.UserRules;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.SigningKey;
import io.penstock.protocol.Subjects;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Works out the permissions that a user of a scoped signing key gets at its login. Pure. */
final class ScopedRules implements UserRules {
    @Override
    public Result of(AccountClaims account, User user) {
        SigningKey.Scope scope =
                account.signingKey(user.signingKey()).map(SigningKey::scope).orElse(null);
        if (scope == null) {
            return new Result.Refused("its signing key is not among the account's scoped keys");
        }
        ScopeTemplate.Values values = new ScopeTemplate.Values(
                user.name(), user.key(), user.tags(), account.registered().name(), account.subject(), account.tags());
        PermissionsConfig template = PermissionRules.of(scope.template().permissions());
        PermissionsConfig defaults = PermissionRules.of(account.defaultPermissions());
        try {
            PermissionsConfig filled = ScopeTemplate.expand(template, values);
            PermissionsConfig written = PermissionRules.isEmpty(filled) ? defaults : template;
            return new Result.Granted(
                    PermissionRules.confine(
                            PermissionRules.inScope(PermissionRules.compile(filled, defaults), scope),
                            user.key(),
                            account),
                    new Sources(sources(written.publishAllow(), values), sources(written.publishDeny(), values)),
                    new Sources(sources(written.subscribeAllow(), values), sources(written.subscribeDeny(), values)));
        } catch (RefusedException e) {
            return new Result.Refused(e.getMessage());
        }
    }

    private static Map<String, String> sources(List<String> entries, ScopeTemplate.Values values)
            throws RefusedException {
        Map<String, String> sources = new HashMap<>();
        for (String entry : entries) {
            PermissionsConfig alone = new PermissionsConfig(List.of(entry), List.of(), List.of(), List.of(), null);
            for (String filled : ScopeTemplate.expand(alone, values).publishAllow()) {
                sources.putIfAbsent(Subjects.fromUtf8(filled), entry);
            }
        }
        return sources;
    }
}
