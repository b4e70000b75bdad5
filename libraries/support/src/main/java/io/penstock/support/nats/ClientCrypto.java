package io.penstock.support.nats;

import io.nats.client.NKey;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;

/** The NATS client's crypto library, which the client would otherwise load during its first login. Thread-safe. */
public final class ClientCrypto {
    private static volatile boolean loaded;

    private ClientCrypto() {}

    /** Call before connecting with credentials: on a busy machine, loading takes longer than a login may. */
    public static void load() {
        if (loaded) {
            return;
        }
        try {
            var _ = NKey.createUser(new SecureRandom()).sign(new byte[0]);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the NATS client cannot sign", e);
        }
        loaded = true;
    }
}
