package io.penstock.broker.callout;

import java.util.List;

/**
 * The {@code auth_callout} block.
 *
 * @param issuer public account key that signs the answers and their user JWTs
 * @param account the account in which the service listens
 * @param authUsers names or nkeys of the users who bypass the callout
 * @param xkey public curve key to which requests are sealed; empty for plain requests
 * @param allowedAccounts the accounts whose configured users go through the callout; empty for all
 */
public record CalloutConfig(
        String issuer, String account, List<String> authUsers, String xkey, List<String> allowedAccounts) {
    public CalloutConfig {
        authUsers = List.copyOf(authUsers);
        allowedAccounts = List.copyOf(allowedAccounts);
    }
}
