package io.penstock.controlplane.testing;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Real PostgreSQL and real Keycloak; account-service and broker in memory. */
public class KeycloakProfile extends QuickProfile {
    public static final String CONSOLE_ALTERNATE = "the-next-console-secret";
    public static final String ADMIN_ALTERNATE = "the-next-admin-secret";

    @Override
    public Map<String, String> getConfigOverrides() {
        Map<String, String> config = new HashMap<>(super.getConfigOverrides());
        config.put("quarkus.oidc.tenant-enabled", "true");
        // A machine that builds beside it makes the identity provider slow, and that is not what is tested.
        config.put("io.penstock.controlplane.people.identity.KeycloakDirectory/Timeout/value", "60000");
        // Longer than tokens live: each call renews them, as one does every five minutes.
        config.put("quarkus.oidc.token.refresh-token-time-skew", "10M");
        config.put("penstock.keycloak.console-secret-alternate", CONSOLE_ALTERNATE);
        config.put("penstock.keycloak.admin-secret-alternate", ADMIN_ALTERNATE);
        config.remove("quarkus.http.test-port");
        config.remove("penstock.public-url");
        return config;
    }

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        return Set.of(TestingAccountService.class, TestingBroker.class);
    }

    @Override
    public List<TestResourceEntry> testResources() {
        return List.of(new TestResourceEntry(PostgresResource.class), new TestResourceEntry(KeycloakResource.class));
    }
}
