package io.penstock.billing.subscription;

import io.quarkus.arc.DefaultBean;
import jakarta.inject.Singleton;
import java.util.Map;

/** Serves until entitlements implement {@link Entitled}. */
@Singleton
@DefaultBean
class InGoodStanding implements Entitled {
    @Override
    public Map<String, Long> overrides(String orgId) {
        return Map.of();
    }

    @Override
    public Object standing(String orgId) {
        return Map.of("state", "active", "restriction", "none");
    }
}
