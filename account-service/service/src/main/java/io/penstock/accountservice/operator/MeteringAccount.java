package io.penstock.accountservice.operator;

import io.penstock.accountservice.custody.KeyRef;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import java.util.List;

/**
 * The account that holds the nodes' usage stream. It shares nothing with other accounts, and its roles let billing
 * consume the stream and the operator back it up. Its keys belong to the owner {@code system}, an id that no tenant's account can have.
 */
public final class MeteringAccount {
    public static final String OWNER = SystemAccount.OWNER;
    public static final KeyRef BILLING_KEY = new KeyRef(OWNER, "metering-billing", 1);
    public static final KeyRef IDENTITY = new KeyRef(OWNER, "metering-identity", 1);

    /** Nothing of the account crosses a gateway, so each region has a usage stream of its own. */
    private static final String REGION_LOCAL = "penstock-region-local";

    private static final List<String> BILLING_PUBLISHES = List.of(
            "$JS.API.STREAM.INFO.USAGE",
            "$JS.API.CONSUMER.CREATE.USAGE.billing",
            "$JS.API.CONSUMER.CREATE.USAGE.billing.>",
            "$JS.API.CONSUMER.DURABLE.CREATE.USAGE.billing",
            "$JS.API.CONSUMER.INFO.USAGE.billing",
            "$JS.API.CONSUMER.MSG.NEXT.USAGE.billing",
            "$JS.ACK.USAGE.billing.>",
            "$JS.ACK.*.*.USAGE.billing.>");

    private static final List<String> BACKUP_PUBLISHES =
            List.of("$JS.API.STREAM.INFO.USAGE", "$JS.API.STREAM.MSG.GET.USAGE", "usage.>");

    private MeteringAccount() {}

    private static SigningKey role(String key, String role, List<String> publishes, String description) {
        UserLimits limits = UserLimits.UNLIMITED.withPermissions(new Permissions(
                new Permissions.Rules(publishes, List.of()),
                new Permissions.Rules(List.of("_INBOX.>"), List.of()),
                null));
        return new SigningKey(key, new SigningKey.Scope(role, limits, description));
    }

    /** The account's own key is listed with a scope, so it signs only users for backup and restore. */
    static AccountClaims claims(String publicKey, String billingKey) {
        // The nodes bound the stream themselves.
        JetStreamClaimLimits filesOnly = new JetStreamClaimLimits(0, -1, -1, -1, -1, -1, -1, false);
        return AccountClaims.builder(publicKey, "METERING")
                .tags(List.of(REGION_LOCAL))
                .limits(AccountLimits.UNLIMITED.withJetStream(filesOnly))
                .signingKeys(List.of(
                        role(billingKey, "billing", BILLING_PUBLISHES, "Consumes the usage stream"),
                        role(publicKey, "backup", BACKUP_PUBLISHES, "Backs up and restores reports")))
                .build();
    }
}
