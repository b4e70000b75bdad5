package io.penstock.controlplane.testing;

import io.penstock.controlplane.people.sso.IdentityBroker;
import io.penstock.controlplane.people.sso.Provider;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Remembers the providers that Keycloak would have. */
@Alternative
@Singleton
@Unremovable
public class TestingIdentityBroker implements IdentityBroker {
    private final Map<String, Provider> providers = new ConcurrentHashMap<>();
    private final Map<String, Runnable> interruptions = new ConcurrentHashMap<>();
    private final Set<String> away = ConcurrentHashMap.newKeySet();

    public void beAwayOnce(String orgId) {
        away.add(orgId);
    }

    @Override
    public void requireAccepted(String orgId, Provider provider) {
        if (away.remove(orgId)) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "Keycloak is away.");
        }
    }

    /** Runs {@code work} once, after the next put has taken effect and before it returns. */
    public void duringNextPut(String orgId, Runnable work) {
        interruptions.put(orgId, work);
    }

    public Provider provider(String orgId) {
        return providers.get(orgId);
    }

    @Override
    public void put(String orgId, Provider provider, String clientId, String secret, String domain) {
        providers.put(orgId, provider);
        Optional.ofNullable(interruptions.remove(orgId)).ifPresent(Runnable::run);
    }

    @Override
    public void remove(String orgId) {
        providers.remove(orgId);
    }
}
