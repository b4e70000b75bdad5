package io.penstock.broker.management;

import io.penstock.broker.permission.Permissions;
import io.penstock.claims.AccountClaims;
import java.util.List;
import java.util.Map;

/** Gives the permissions that a user would get at its login. */
public interface UserRules {
    Result of(AccountClaims account, User user);

    /** What a JWT says of a user. */
    record User(String signingKey, String key, String name, List<String> tags) {}

    /** Maps each entry in force, in wire bytes, to the entry of the template that it was filled in from. */
    record Sources(Map<String, String> allow, Map<String, String> deny) {}

    /** The outcome of a login. */
    sealed interface Result {
        record Granted(Permissions permissions, Sources publish, Sources subscribe) implements Result {}

        record Refused(String reason) implements Result {}
    }
}
