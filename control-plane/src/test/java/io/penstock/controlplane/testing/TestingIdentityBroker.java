package io.penstock.controlplane.testing;

import io.penstock.controlplane.sso.IdentityBroker;
import io.penstock.controlplane.sso.Provider;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the providers that Keycloak would have. */
@Alternative
@Singleton
@Unremovable
public class TestingIdentityBroker implements IdentityBroker {
    private final Map<String, Provider> providers = new ConcurrentHashMap<>();

    public Provider provider(String orgId) {
        return providers.get(orgId);
    }

    @Override
    public void put(String orgId, Provider provider, String clientId, String secret) {
        providers.put(orgId, provider);
    }

    @Override
    public void remove(String orgId) {
        providers.remove(orgId);
    }
}
