package io.penstock.broker.callout;

import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingOperator.user;

import io.penstock.broker.Management;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserLimits;
import java.util.ArrayList;
import java.util.List;

/** A managed callout account and its target, each with a tenant-held key. */
final class TestingTenant {
    static final UserLimits BEARER =
            new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());

    final NKeyPair home = pair(KeyType.ACCOUNT);
    final NKeyPair homeKey = pair(KeyType.ACCOUNT);
    final NKeyPair target = pair(KeyType.ACCOUNT);
    final NKeyPair targetKey = pair(KeyType.ACCOUNT);
    final NKeyPair managementKey = pair(KeyType.ACCOUNT);
    final NKeyPair serviceUser = pair(KeyType.USER);
    final NKeyPair sentinelUser = pair(KeyType.USER);
    final String sentinel = user(sentinelUser, home, null, BEARER);

    AccountClaimsBuilder homeClaims(String... tags) {
        return managed(home, new SigningKey(homeKey.publicKey(), null), tags).authorization(callout(serviceUser, ""));
    }

    ExternalAuthorization callout(NKeyPair user, String xkey) {
        return new ExternalAuthorization(List.of(user.publicKey()), List.of(target.publicKey()), xkey);
    }

    AccountClaimsBuilder targetClaims(String... tags) {
        return managed(target, new SigningKey(targetKey.publicKey(), null), tags);
    }

    AccountClaimsBuilder managed(NKeyPair account, SigningKey tenantKey, String... tags) {
        List<String> all = new ArrayList<>(List.of(tags));
        all.add(TenantKeys.tag(tenantKey.key()));
        SigningKey management = new SigningKey(
                managementKey.publicKey(), new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, ""));
        return AccountClaims.builder(account.publicKey(), "acme")
                .signingKeys(List.of(management, tenantKey))
                .tags(all);
    }

    TestingService serve(int port) throws Exception {
        return new TestingService(dial(port, user(serviceUser, home, null, UserLimits.UNLIMITED), serviceUser), false);
    }

    String connectFields(String token) {
        return "\"jwt\":\"" + sentinel + "\",\"auth_token\":\"" + token + "\"";
    }

    TestingWire connect(int port, String token) throws Exception {
        return TestingWire.connect(port, connectFields(token));
    }

    String admit(TestingService.Request request) {
        return admit(request, UserLimits.UNLIMITED, 0);
    }

    String admit(TestingService.Request request, UserLimits limits, long expires) {
        return request.admit(homeKey, targetKey, request.user("bob", "", expires), limits, target.publicKey());
    }
}
