package io.penstock.accountservice.operator;

import io.penstock.accountservice.custody.KeyRef;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The system account: one role for this service, and one for operators from the time that one asks for a user. */
public final class SystemAccount {
    public static final String OWNER = "system";
    static final KeyRef SERVICE_KEY = new KeyRef(OWNER, "account-service", 1);
    public static final KeyRef OPERATOR_KEY = new KeyRef(OWNER, "operator", 1);

    private SystemAccount() {}

    static AccountClaims claims(String publicKey, String serviceKey, Optional<String> operatorKey) {
        Permissions permissions = new Permissions(
                new Permissions.Rules(
                        List.of(
                                "$JS.API.META.BALANCER.*",
                                "$JS.API.META.RECOVER",
                                "$JS.API.META.STORE.*",
                                "$SYS.ACCOUNT.*.JS.AUDIT.STORED",
                                "$SYS.REQ.CLAIMS.UPDATE",
                                "$SYS.REQ.CLAIMS.DELETE",
                                "$SYS.REQ.CLAIMS.LIST",
                                "$SYS.REQ.CLAIMS.DIGEST",
                                "$SYS.REQ.ACCOUNTS.ACTIVE",
                                "$SYS.REQ.ACCOUNT.*.CLAIMS.LOOKUP",
                                "$SYS.REQ.SERVER.PING.IDZ",
                                "$SYS.REQ.SERVER.PING.STATSZ"),
                        List.of()),
                new Permissions.Rules(
                        List.of(
                                "_INBOX.>",
                                "$SYS.ACCOUNT.*.CONNECT",
                                "$SYS.ACCOUNT.*.DISCONNECT",
                                "$SYS.ACCOUNT.*.JS.AUDIT"),
                        List.of()),
                null);
        UserLimits template = UserLimits.UNLIMITED.withPermissions(permissions);
        // The service's key stays first, where earlier releases look for it.
        List<SigningKey> keys = new ArrayList<>();
        keys.add(new SigningKey(
                serviceKey, new SigningKey.Scope("account-service", template, "Pushes claims, watches connections")));
        operatorKey.ifPresent(key -> keys.add(new SigningKey(
                key, new SigningKey.Scope("operator", UserLimits.UNLIMITED, "Inspects and manages nodes"))));
        return AccountClaims.builder(publicKey, "SYS")
                .limits(AccountLimits.UNLIMITED)
                .signingKeys(keys)
                .build();
    }
}
