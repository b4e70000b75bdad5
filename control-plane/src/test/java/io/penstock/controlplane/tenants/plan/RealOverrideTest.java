package io.penstock.controlplane.tenants.plan;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.Contract;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.support.sql.Sql;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every limit that the API names is overridden, lower and higher, and then tried. A new limit fails here until it has a probe. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealOverrideTest extends PlanTest {
    private static final int LOWER = 2;
    private static final int PLAN = 4;
    private static final int HIGHER = 12;

    static Stream<String> amounts() {
        return names().filter(name -> !name.endsWith("_per_second"));
    }

    static Stream<String> rates() {
        return names().filter(name -> name.endsWith("_per_second"));
    }

    private static Stream<String> names() {
        return new Contract()
                .document()
                .at("/components/schemas/LimitName/enum")
                .valueStream()
                .map(JsonNode::asText);
    }

    @ParameterizedTest
    @MethodSource("amounts")
    void anOverrideOfAnAmountHoldsUntilItEnds(String name) throws IOException {
        Limit limit = Limit.valueOf(name.toUpperCase(Locale.ROOT));
        Tenant tenant = onPlan(name);
        try (LimitProbes probes = new LimitProbes(tenant)) {
            probes.prepare(limit);
            List<Integer> reached = new ArrayList<>();
            for (int allowed : List.of(LOWER, PLAN, HIGHER)) {
                override(tenant, name, allowed);
                reached.add(probes.reach(limit, PLAN + 2));
            }
            for (int allowed : List.of(PLAN, LOWER)) {
                override(tenant, name, allowed);
                reached.add(probes.reach(limit, HIGHER));
            }
            if (limit == Limit.LEAF_NODES) {
                // A node logs each leaf link that it refuses.
                assertThat(RealBrokerResource.takeNodeErrors())
                        .allMatch(line -> line.endsWith("maximum account active connections exceeded"));
            }
            assertThat(reached)
                    .as("%s under a lower override, the plan, a higher one, the plan and a lower one", name)
                    .isEqualTo(
                            LimitProbes.stays(limit)
                                    ? List.of(LOWER, PLAN, PLAN + 2, PLAN + 2, PLAN + 2)
                                    : List.of(LOWER, PLAN, PLAN + 2, PLAN, LOWER));
        }
    }

    @ParameterizedTest
    @MethodSource("rates")
    void anOverrideOfARateHoldsUntilItEnds(String name) throws IOException {
        for (List<Integer> steps : List.of(List.of(LOWER), List.of(HIGHER), List.of(HIGHER, LOWER, PLAN))) {
            Tenant tenant = onPlan(name);
            try (LimitProbes probes = new LimitProbes(tenant)) {
                steps.forEach(allowed -> override(tenant, name, allowed));
                assertThat(probes.rate(name))
                        .as("%s after %s", name, steps)
                        .isEqualTo(steps.getLast() * LimitProbes.unit(name));
            }
        }
    }

    @Test
    void anOverrideClosesAndOpensTheArchive() throws IOException {
        Tenant tenant = onPlan("archive_bytes");
        try (LimitProbes probes = new LimitProbes(tenant)) {
            override(tenant, "archive_bytes", 0);
            assertThat(probes.archives("A")).isFalse();
            override(tenant, "archive_bytes", PLAN);
            assertThat(probes.archives("A")).isTrue();
        }
    }

    @Test
    void aLimitOfStreamsBelowThoseThatExistKeepsThemAndGivesNoAccountMore() throws IOException {
        Tenant tenant = Tenant.signedUp(base, "over");
        String id = succeeded(createAccount(tenant, "second", Map.of())).text("id");
        RealClient.until(tenant.api(), "/v1/accounts/" + id, "sync.state", "synced");
        Tenant second = new Tenant(tenant.api(), tenant.email(), tenant.org(), tenant.project(), id, null);
        try (LimitProbes busy = new LimitProbes(tenant);
                LimitProbes quiet = new LimitProbes(second)) {
            busy.reach(Limit.STREAMS, 12);
            quiet.reach(Limit.STREAMS, 1);

            override(tenant, "streams", 10);
            RealClient.until(tenant.api(), second.accountPath(), "sync.state", "synced");

            assertThat(busy.reach(Limit.STREAMS, 20)).isEqualTo(12);
            assertThat(quiet.reach(Limit.STREAMS, 20)).isOne();
            assertThat(tenant.api()
                            .get(tenant.accountPath() + "/streams")
                            .body()
                            .path("data"))
                    .hasSize(12);
        }
    }

    /** The control plane's own connections must not be caught by the override, or it could not be ended. */
    @Test
    void overridesOfZeroCanBeEnded() throws IOException {
        Tenant tenant = Tenant.signedUp(base, "zero");
        try (LimitProbes probes = new LimitProbes(tenant)) {
            probes.reach(Limit.STREAMS, 1);
            for (String name :
                    List.of("connections", "subscriptions", "payload_bytes", "storage_bytes", "memory_bytes")) {
                override(tenant, name, 0);
            }
            override(tenant, "streams", 2);
            plans.change(
                    tenant.org(),
                    entitlement -> entitlement.set(
                            "limits", entitlement.get("plan_limits").deepCopy()));
            override(tenant, "streams", 2);
            assertThat(probes.reach(Limit.STREAMS, 3)).isEqualTo(2);
        }
    }

    /** A tenant whose plan has {@link #PLAN} units of the limit, and room for the others. */
    private Tenant onPlan(String name) {
        Tenant tenant = Tenant.signedUp(base, "override");
        if (name.equals("archive_bytes")) {
            // The first account has no archive until a plan gives it one.
            changePlan(tenant, "large", Map.of(name, GIB));
        }
        Map<String, Long> limits = new HashMap<>(Map.of(name, PLAN * LimitProbes.unit(name)));
        if (name.equals("accounts")) {
            List.of("connections", "streams", "consumers", "storage_bytes", "memory_bytes")
                    .forEach(pool -> limits.put(pool, -1L));
        }
        changePlan(tenant, "small", limits);
        return tenant;
    }

    private void changePlan(Tenant tenant, String key, Map<String, Long> limits) {
        plans.change(tenant.org(), entitlement -> {
            entitlement.withObject("plan").put("key", key);
            limits.forEach(entitlement.withObject("limits")::put);
            entitlement.set("plan_limits", entitlement.get("limits").deepCopy());
        });
        feed.refresh(tenant.org());
        settle(tenant);
    }

    /** The plan's own value stands for the end of an override, as in billing's entitlement. */
    private void override(Tenant tenant, String name, int units) {
        allow(tenant, name, units * LimitProbes.unit(name));
        settle(tenant);
    }

    private static void settle(Tenant tenant) {
        await(() -> !bean(Tenancy.class)
                .worker(() -> bean(Sql.class)
                        .exists("select 1 from due_task where kind = 'plan.fit' and ref = ?1", tenant.org())));
        RealClient.until(tenant.api(), tenant.accountPath(), "sync.state", "synced");
    }
}
