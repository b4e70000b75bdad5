package io.penstock.controlplane.testing;

import io.quarkus.test.junit.QuarkusTestProfile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Real PostgreSQL; everything else behind our own ports in memory. */
public class QuickProfile implements QuarkusTestProfile {
    /** 32 bytes of zero: good for tests only. */
    public static final String SECRET = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";

    /** The application runs as in the middle of a rotation. */
    public static final String ALTERNATE = "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=";

    @Override
    public Map<String, String> getConfigOverrides() {
        Map<String, String> config = new HashMap<>(Map.of(
                "quarkus.http.test-port",
                "0",
                "quarkus.oidc.tenant-enabled",
                "false",
                "quarkus.log.level",
                "WARN",
                "quarkus.log.category.\"io.penstock\".level",
                "INFO",
                "penstock.session.secret",
                SECRET,
                "penstock.statement.secret",
                SECRET,
                "penstock.public-url",
                "http://penstock.test",
                "penstock.rate-limit.factor",
                "1000",
                "penstock.streams.signup-min-replicas",
                "1",
                "penstock.person-purge.every",
                "1s"));
        config.put("penstock.session.secret-alternate", ALTERNATE);
        config.put("penstock.statement.connectors-secret", SECRET);
        // Tests run the rounds of the two feeds themselves.
        config.put("penstock.billing.feed-every", "off");
        config.put("penstock.alerts.webhook-allow", TestingReceiver.ALLOWED);
        return config;
    }

    @Override
    public Set<Class<?>> getEnabledAlternatives() {
        return Set.of(
                TestingIdentity.class,
                TestingUserDirectory.class,
                TestingIdentityBroker.class,
                TestingAccountService.class,
                TestingBroker.class,
                TestingNodeQuestions.class,
                TestingSnapshotStorage.class,
                TestingStreamBackups.class,
                TestingBilling.class);
    }

    @Override
    public List<TestResourceEntry> testResources() {
        return List.of(new TestResourceEntry(PostgresResource.class));
    }
}
