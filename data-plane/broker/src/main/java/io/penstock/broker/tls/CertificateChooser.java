package io.penstock.broker.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.IntStream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Chooses the certificate of a handshake: one for the host name that the client asks for, else the first one. Certificates
 * for the same names with different key types stand in for each other. An alias is a position in the list.
 */
final class CertificateChooser extends X509ExtendedKeyManager {
    private final List<CertifiedKey> keys;
    private final List<Integer> defaults;

    CertificateChooser(List<CertifiedKey> keys) {
        this.keys = keys;
        List<String> hosts = CertificateNames.hosts(keys.getFirst().certificate());
        this.defaults = IntStream.range(0, keys.size())
                .filter(i -> CertificateNames.hosts(keys.get(i).certificate()).equals(hosts))
                .boxed()
                .toList();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        List<Integer> named = keys.size() == 1 ? defaults : forRequestedHost(engine);
        return first(named.isEmpty() ? defaults : named, List.of(keyType));
    }

    private List<Integer> forRequestedHost(SSLEngine engine) {
        if (engine != null && engine.getHandshakeSession() instanceof ExtendedSSLSession session) {
            for (SNIServerName name : session.getRequestedServerNames()) {
                if (name instanceof SNIHostName host) {
                    return IntStream.range(0, keys.size())
                            .filter(i -> CertificateNames.isForHost(keys.get(i).certificate(), host.getAsciiName()))
                            .boxed()
                            .toList();
                }
            }
        }
        return List.of();
    }

    private String first(List<Integer> candidates, List<String> keyTypes) {
        return candidates.stream()
                .filter(i -> keyTypes.contains(keys.get(i).type()))
                .map(String::valueOf)
                .findFirst()
                .orElse(null);
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return first(defaults, List.of(keyTypes));
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return first(defaults, List.of(keyTypes));
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return first(defaults, List.of(keyType));
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return IntStream.range(0, keys.size())
                .filter(i -> keys.get(i).type().equals(keyType))
                .mapToObj(String::valueOf)
                .toArray(String[]::new);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return keys.get(Integer.parseInt(alias)).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return keys.get(Integer.parseInt(alias)).key();
    }
}
