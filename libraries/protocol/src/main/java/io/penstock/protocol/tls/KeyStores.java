package io.penstock.protocol.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;

/** Puts certificates and keys into the stores in memory that the JDK's TLS asks for. */
public final class KeyStores {
    private static final char[] NO_PASSWORD = {};

    private KeyStores() {}

    public static KeyStore trusting(Collection<? extends Certificate> authorities)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (Certificate authority : authorities) {
            store.setCertificateEntry("ca" + store.size(), authority);
        }
        return store;
    }

    /** @param chain the key's own certificate first */
    public static KeyManagerFactory offering(PrivateKey key, List<? extends Certificate> chain)
            throws GeneralSecurityException, IOException {
        KeyStore store = trusting(List.of());
        store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        return factory;
    }
}
