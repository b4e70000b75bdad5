package io.penstock.server;

import io.penstock.broker.ServerIdentity;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeySigner;
import io.penstock.claims.NKeys;
import io.penstock.server.config.ServerOptions;
import java.security.SecureRandom;

/** Makes the names of this server. */
final class Identities {
    private Identities() {}

    /** A key to sign auth callouts, or null where none is expected: making it lengthens the start. */
    static NKeySigner key(ServerOptions options) {
        boolean needed = options.auth().operator() != null
                || options.auth().authorization().callout() != null;
        return needed ? NKeyPair.generate(KeyType.SERVER, new SecureRandom()) : null;
    }

    private static String randomId() {
        byte[] raw = new byte[NKeys.RAW_LENGTH];
        new SecureRandom().nextBytes(raw);
        return NKeys.encodePublicKey(KeyType.SERVER, raw);
    }

    /**
     * A fresh id at each start: others tell a restarted server from the one before.
     *
     * @param key gives the id, or null
     */
    static ServerIdentity create(ServerOptions options, NKeySigner key) {
        String id = key == null ? randomId() : key.publicKey();
        String name = options.serverName() == null || options.serverName().isEmpty() ? id : options.serverName();
        String domain = options.jetStream() == null ? null : options.jetStream().domain();
        return new ServerIdentity(
                id, name, ServerIdentity.PROTOCOL_VERSION, options.clusterName(), domain, null, Product.version());
    }
}
