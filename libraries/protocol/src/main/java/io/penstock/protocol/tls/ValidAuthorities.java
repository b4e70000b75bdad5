package io.penstock.protocol.tls;

import java.io.Serial;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.time.InstantSource;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;

/** Trust that leaves expired authorities out at each handshake. The runtime's own never looks at an authority's end. */
public final class ValidAuthorities {
    static final String PKIX = "PKIX";
    private static final Provider PROVIDER = new Offer();

    private ValidAuthorities() {}

    /** A factory to use in place of the runtime's. */
    public static TrustManagerFactory factory() throws NoSuchAlgorithmException {
        return TrustManagerFactory.getInstance(PKIX, PROVIDER);
    }

    /** Makes it the process's default, for libraries that set up their own trust. Harmless when repeated. */
    public static void install() {
        Security.insertProviderAt(PROVIDER, 1);
    }

    private static final class Offer extends Provider {
        @Serial
        private static final long serialVersionUID = 1L;

        Offer() {
            super("PenstockTrust", "1", "PKIX without expired authorities");
            putService(new Service(this, "TrustManagerFactory", PKIX, Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new Factory();
                }
            });
        }
    }

    private static final class Factory extends TrustManagerFactorySpi {
        private TrustManager manager;

        @Override
        protected void engineInit(KeyStore store) throws KeyStoreException {
            manager = new ExpiringTrust(store, InstantSource.system());
        }

        @Override
        protected void engineInit(ManagerFactoryParameters parameters) throws InvalidAlgorithmParameterException {
            throw new InvalidAlgorithmParameterException("only a key store of authorities is supported");
        }

        @Override
        protected TrustManager[] engineGetTrustManagers() {
            return new TrustManager[] {manager};
        }
    }
}
