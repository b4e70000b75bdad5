package io.penstock.controlplane.people.identity;

import java.util.Optional;

/** The identity provider's users. Calls block and may fail with any runtime exception. */
public interface UserDirectory {
    /** A lockout after wrong passwords changes no state. */
    enum State {
        /**
         * The user waits for a sign-up's code, or the person has deleted their login. A user that an administrator made and
         * then disabled can look the same.
         */
        UNVERIFIED,
        ACTIVE,
        /** The provider's administrator has disabled the user, and nobody else may undo that. */
        DISABLED
    }

    /** A user there. */
    record DirectoryUser(String id, String email, State state) {
        /** A user that is not verified can still be somebody's login: see {@link Persons#hasLogin}. */
        public boolean verified() {
            return state != State.UNVERIFIED;
        }
    }

    Optional<DirectoryUser> findByEmail(String email);

    /** Makes a user without a password that cannot sign in yet, and returns its id. */
    String createUnverified(String email);

    /** Fails with 422 on `password` when it does not meet the policy. */
    void replacePassword(String id, String password);

    /** A wrong password counts towards the lockout, during which the right one is refused too. */
    boolean isPassword(String id, String password);

    /** Fails with 422 on `name` when it has a character that is not allowed. */
    void rename(String id, String name);

    /** Sets a confirmed address, with which the user signs in from now on. Fails with 422 on `email` when it is refused. */
    void changeEmail(String id, String email);

    /** From now on the user can sign in. Harmless when repeated. */
    void markVerified(String id);

    /** Ends all sessions, the links to organisations' providers, and what held the user back after wrong passwords. */
    void endSessions(String id);

    /** The user cannot sign in any more; all sessions end. Harmless when repeated. */
    void disable(String id);

    /** Whether the user has the staff role, directly or through a group or another role. */
    boolean isStaff(String id);

    /** Removes the user. Harmless when repeated. */
    void delete(String id);
}
