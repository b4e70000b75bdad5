package io.penstock.broker.callout;

import io.penstock.broker.Account;
import java.util.function.Predicate;

/**
 * The service that a request is sent to.
 *
 * @param account where it listens
 * @param issuer the subject of the request: the configured issuer, or the account's key in operator mode
 * @param signers the keys that may sign an answer
 * @param xkey public curve key to which requests are sealed; empty for plain requests
 */
public record CalloutService(Account account, String issuer, Predicate<String> signers, String xkey) {
    /** Whether a tenant of the managed service runs it. */
    boolean managed() {
        return account.isManaged();
    }

    /** A service with the wrong xkey cannot say so, because it cannot read the request. */
    String xkeyHint() {
        return managed() && !xkey.isEmpty() ? "; check that the service has the seed of xkey " + xkey : "";
    }
}
