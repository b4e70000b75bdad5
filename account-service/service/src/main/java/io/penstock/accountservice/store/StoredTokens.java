package io.penstock.accountservice.store;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;

/** Reads the tokens that this service signed and stored. */
public final class StoredTokens {
    private StoredTokens() {}

    /** @param name how an error names the account */
    public static AccountClaims account(String jwt, String name) {
        try {
            return JwtDecoder.decodeAccount(jwt);
        } catch (InvalidTokenException e) {
            throw new IllegalStateException("the stored token of account " + name + " is damaged", e);
        }
    }
}
