package io.penstock.broker;

import io.penstock.broker.permission.Permissions;
import java.util.List;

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
     * @param known the user in each account that is told of the refusal
     */
    record Rejected(String error, ClosedReason reason, String detail, Account callout, List<KnownUser> known)
            implements AuthResult {
        public Rejected(String error, ClosedReason reason, String detail, Account callout) {
            this(error, reason, detail, callout, List.of());
        }

        public Rejected(String error, ClosedReason reason, String detail) {
            this(error, reason, detail, null);
        }

        /** The same refusal, with its detail told to the account of a callout. */
        public Rejected reportedTo(Account account) {
            return new Rejected(error, reason, detail, account, known);
        }

        /** The same refusal, which these users' accounts may see with its detail. */
        public Rejected of(List<KnownUser> users) {
            return new Rejected(error, reason, detail, callout, users);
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
