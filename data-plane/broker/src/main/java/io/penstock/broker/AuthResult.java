package io.penstock.broker;

import io.penstock.broker.permission.Permissions;

/** The outcome of authentication. */
public sealed interface AuthResult {

    /** The connection is bound to {@code account}. */
    record Accepted(Account account, Identity identity, Permissions permissions, UserLimits limits)
            implements AuthResult {}

    /**
     * The connection is refused and closed.
     *
     * @param error text inside the quotes of {@code -ERR}
     * @param detail for the server's log and for {@code callout}; never sent to the client
     * @param callout the account of the auth callout that is told of the refusal, or null
     * @param known the user, if its account is told of the refusal; else null
     */
    record Rejected(String error, ClosedReason reason, String detail, Account callout, KnownUser known)
            implements AuthResult {
        public Rejected(String error, ClosedReason reason, String detail, Account callout) {
            this(error, reason, detail, callout, null);
        }

        public Rejected(String error, ClosedReason reason, String detail) {
            this(error, reason, detail, null);
        }

        /** The same refusal, with its detail told to the account of a callout. */
        public Rejected reportedTo(Account account) {
            return new Rejected(error, reason, detail, account, known);
        }

        /** The same refusal, which the user's account may see with its detail. */
        public Rejected of(KnownUser user) {
            return new Rejected(error, reason, detail, callout, user);
        }
    }

    /** A refused user that an account may see. Key and name are empty if the client may be a stranger. */
    record KnownUser(Account account, String key, String name, String issuer, LoginMethod method) {}

    String VIOLATION = "Authorization Violation";

    /** The usual refusal: the client learns nothing but that it failed. */
    static Rejected violation(String detail) {
        return new Rejected(VIOLATION, ClosedReason.AUTHENTICATION_FAILURE, detail);
    }
}
