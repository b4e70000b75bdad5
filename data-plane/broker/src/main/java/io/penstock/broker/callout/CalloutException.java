package io.penstock.broker.callout;

import io.penstock.broker.AuthResult;
import java.util.List;

/** Why a callout admitted nobody. The service's account is told the message; the client is not. */
public final class CalloutException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient AuthResult.KnownUser user;

    public CalloutException(String reason) {
        this(reason, null);
    }

    /** @param user the user of the answer if its account allows the callout, else null */
    public CalloutException(String reason, AuthResult.KnownUser user) {
        super(reason, null, false, false);
        this.user = user;
    }

    List<AuthResult.KnownUser> users() {
        return user == null ? List.of() : List.of(user);
    }
}
