package io.penstock.accountservice.sync;

import io.nats.client.AuthHandler;
import io.penstock.accountservice.operator.SystemUser;

/**
 * Logs the client in with a fresh user at every connect. The client first asks for the token, and then has the node's
 * nonce signed, which wipes the key.
 */
final class SystemLogin implements AuthHandler {
    private final SystemUser user;
    // Guarded by this.
    private SystemUser.Login login;

    SystemLogin(SystemUser user) {
        this.user = user;
    }

    @Override
    public synchronized byte[] sign(byte[] nonce) {
        try (var pair = login.pair()) {
            return pair.sign(nonce);
        }
    }

    /** The token names the key already. */
    @Override
    public char[] getID() {
        return new char[0];
    }

    @Override
    public synchronized char[] getJWT() {
        login = user.newLogin();
        return login.jwt().toCharArray();
    }
}
