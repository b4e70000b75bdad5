package io.penstock.broker.auth;

import io.penstock.broker.AuthResult;
import io.penstock.broker.Broker;
import io.penstock.broker.Connection;
import io.penstock.broker.Identity;
import io.penstock.broker.LeafNodes;
import io.penstock.broker.callout.Callouts;
import io.penstock.broker.permission.Permissions;
import java.util.List;

/** The identities and permissions of users that have to do with a callout, in both modes. */
final class CalloutUsers {
    private static final List<String> REQUESTS = List.of(Callouts.SUBJECT);
    private static final List<String> REQUESTS_AND_ANSWERS = List.of(Callouts.SUBJECT, Callouts.INBOX_PREFIX + ">");

    private CalloutUsers() {}

    /** A user of the service's account that bypassed the callout: it may answer requests, but not make them. */
    static AuthResult.Accepted bypassing(AuthResult.Accepted user) {
        return new AuthResult.Accepted(
                user.account(), user.identity(), user.permissions().denying(REQUESTS, List.of()), user.limits());
    }

    /** A user that a callout admitted. In the service's own account it must not see the logins of others. */
    static AuthResult.Accepted admitted(AuthResult.Accepted user, Identity.Grant grant, String claimedName) {
        Identity signed = user.identity();
        String name = grant.user().registered().name();
        // What a tenant's client gave as its name may be a token, or the key of the sentinel that all clients share.
        String fallback = signed.tenantSigned() ? signed.user() : claimedName;
        Identity identity = new Identity(
                name.isEmpty() ? fallback : name,
                null,
                null,
                user.account().name(),
                name.isEmpty() ? null : name,
                signed.tags(),
                signed.expires(),
                signed.expiryError(),
                signed.management(),
                false,
                grant,
                signed.tenantSigned());
        Permissions permissions = user.account().name().equals(grant.account())
                ? user.permissions().denying(REQUESTS_AND_ANSWERS, REQUESTS_AND_ANSWERS)
                : user.permissions();
        return new AuthResult.Accepted(user.account(), identity, permissions, user.limits());
    }

    /** The leaf links that a callout admitted. */
    static List<Connection> leafLinks(Broker broker) {
        return broker.leaves().links().stream()
                .map(LeafNodes.Link::connection)
                .filter(link -> link.identity().grant() != null)
                .toList();
    }
}
