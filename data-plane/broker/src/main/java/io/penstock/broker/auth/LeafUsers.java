package io.penstock.broker.auth;

import io.penstock.broker.Account;
import io.penstock.broker.AccountRegistry;
import io.penstock.broker.AuthResult;
import io.penstock.broker.Authenticator;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;
import io.penstock.broker.UserLimits;
import io.penstock.broker.leaf.LeafListener;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.tls.CertificateNames;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Authenticates leaf nodes by the {@code authorization} block of their listener. */
public final class LeafUsers {
    private LeafUsers() {}

    /** As {@link Authenticator#authenticate}. Without users of its own the block leaves the decision to {@code clients}. */
    public static void authenticate(
            LeafListener.Authorization block,
            Authenticator clients,
            AccountRegistry accounts,
            ConnectRequest request,
            ConnectionInfo connection,
            Consumer<AuthResult> answer) {
        if (block.users().isEmpty()) {
            clients.authenticate(request, connection, result -> answer.accept(inAccount(block, accounts, result)));
            return;
        }
        // A hashed password or a signature takes longer than a loop may be held up.
        Thread.startVirtualThread(() -> {
            try {
                LeafListener.User user = find(block, request, connection);
                String account = user.account() != null
                        ? user.account()
                        : Objects.requireNonNullElse(block.account(), AccountRegistry.GLOBAL);
                answer.accept(accept(accounts, account, Identity.ofUser(user.toString())));
            } catch (RefusedException e) {
                answer.accept(AuthResult.violation(e.getMessage()));
            }
        });
    }

    private static AuthResult inAccount(LeafListener.Authorization block, AccountRegistry accounts, AuthResult result) {
        boolean anonymous = result instanceof AuthResult.Accepted accepted
                && accepted.identity().equals(Identity.ANONYMOUS);
        return anonymous && block.account() != null ? accept(accounts, block.account(), Identity.ANONYMOUS) : result;
    }

    private static AuthResult accept(AccountRegistry accounts, String name, Identity identity) {
        Account account = accounts.find(name);
        return account == null
                ? AuthResult.violation("account " + name + " is not configured")
                : new AuthResult.Accepted(account, identity, Permissions.ALL, UserLimits.UNLIMITED);
    }

    private static LeafListener.User find(
            LeafListener.Authorization block, ConnectRequest request, ConnectionInfo connection)
            throws RefusedException {
        String name = block.mapsCertificates() ? nameInCertificate(block, connection) : request.user();
        for (LeafListener.User user : block.users()) {
            if (user.nkey() != null && user.nkey().equals(request.nkey()) && !block.mapsCertificates()) {
                NonceSignature.require(user.nkey(), connection.nonce(), request.signature());
                return user;
            }
            if (user.name() != null && user.name().equals(name)) {
                if (block.mapsCertificates()
                        || Secrets.matches(Objects.requireNonNullElse(user.password(), ""), request.password())) {
                    return user;
                }
                throw new RefusedException("wrong password for leaf node user " + name);
            }
        }
        block.users().stream()
                .map(LeafListener.User::password)
                .filter(password -> password != null && Secrets.isHashed(password))
                .findFirst()
                .ifPresent(hash -> Secrets.spendTime(hash, request.password()));
        throw new RefusedException("no user of the leaf node port has these credentials");
    }

    private static String nameInCertificate(LeafListener.Authorization block, ConnectionInfo connection)
            throws RefusedException {
        if (connection.peerCertificates().isEmpty()) {
            throw new RefusedException("verify_and_map is on and the leaf node showed no certificate");
        }
        Set<String> names = block.users().stream()
                .map(LeafListener.User::name)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return CertificateNames.match(connection.peerCertificates().getFirst(), names);
    }
}
