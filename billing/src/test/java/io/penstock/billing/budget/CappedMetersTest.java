package io.penstock.billing.budget;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.catalog.TestingCatalog;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What each capped meter of traffic restricts. */
@QuarkusTest
class CappedMetersTest extends BudgetTestBase {
    private static final List<String> METERS = List.of(
            "egress_bytes", "ingress_bytes", "write_bytes", "protocol_bytes", "cross_region_bytes", "rest_bytes");

    @Inject
    TestingCatalog plans;

    @AfterEach
    void withdraw() {
        plans.withdraw();
    }

    private void capAllAtTenGigabytes() {
        String meters = METERS.stream()
                .map(meter -> meter + ": { included: 10 GB, capped: true }")
                .collect(Collectors.joining(", "));
        org = newOrg(plans.add("{ version: 1, limits: unlimited, dunning: none, meters: { " + meters + " } }"));
    }

    private JsonNode entitlementAfter(String meter, long bytes) {
        use(org.projectId(), clock.now(), meter, bytes);
        runEvaluator(Evaluation.PAUSE_IF_ALERTING.toSeconds());
        return api().get(org.path("/entitlement")).expect(200);
    }

    private String restrictionAfter(String meter, long bytes) {
        return entitlementAfter(meter, bytes).at("/standing/restriction").asText();
    }

    @ParameterizedTest
    @ValueSource(strings = {"egress_bytes", "ingress_bytes", "write_bytes", "protocol_bytes", "cross_region_bytes"})
    void publishingStopsAtTheAllowanceAndClientsAreDisconnectedAFifthAboveIt(String meter) {
        capAllAtTenGigabytes();
        assertThat(restrictionAfter(meter, 10 * GB - 1)).isEqualTo("none");
        assertThat(restrictionAfter(meter, 1)).isEqualTo("stop_publish");
        assertThat(restrictionAfter(meter, 2 * GB - 1)).isEqualTo("stop_publish");
        assertThat(restrictionAfter(meter, 1)).isEqualTo("stop_all");
        assertThat(mailSubjects(org))
                .map(subject -> subject.replaceAll("\\D", ""))
                .containsExactly("80", "100", "120");

        startMonth();
        assertThat(restrictionAfter(meter, 1)).isEqualTo("none");
    }

    @Test
    void usedUpRestTransfersStopOnlyThemselvesUntilTheNextMonth() {
        capAllAtTenGigabytes();
        assertThat(entitlementAfter("rest_bytes", 10 * GB - 1).has("transfers_stopped"))
                .isFalse();

        JsonNode stopped = entitlementAfter("rest_bytes", 5 * GB);
        assertThat(stopped.path("transfers_stopped").asBoolean()).isTrue();
        assertThat(stopped.at("/standing/restriction").asText()).isEqualTo("none");

        startMonth();
        runEvaluator(0);
        assertThat(api().get(org.path("/entitlement")).expect(200).has("transfers_stopped"))
                .isFalse();
    }

    @Test
    void theCapsSayWhatIsLeft() {
        assertThat(api().get(org.path("/usage/caps")).expect(200)).isEmpty();
        capAllAtTenGigabytes();
        entitlementAfter("rest_bytes", 3 * GB);
        entitlementAfter("egress_bytes", 11 * GB);

        JsonNode caps = api().get(org.path("/usage/caps")).expect(200);
        assertThat(caps.at("/rest_bytes/until_used_up").asLong()).isEqualTo(7 * GB);
        assertThat(caps.get("egress_bytes")).hasToString("{\"until_used_up\":0,\"until_disconnected\":1000000000}");
    }

    @Test
    void anEarlierVersionIsNeitherChargedNorRestrictedForTheLaterMeters() {
        long fee = api().get(org.path("/usage/summary"))
                .expect(200)
                .path("month_to_date")
                .asLong();
        for (Org subscriber : List.of(newOrg(), org)) {
            org = subscriber;
            for (String meter : METERS.subList(1, METERS.size())) {
                assertThat(restrictionAfter(meter, 5_000 * GB)).isEqualTo("none");
            }
        }
        assertThat(api().get(org.path("/usage/summary"))
                        .expect(200)
                        .path("month_to_date")
                        .asLong())
                .isEqualTo(fee);
    }

    @Test
    void onlyTheDefaultPlanIsMarkedAsFree() {
        assertThat(api().get(org.path("/entitlement")).expect(200).has("free_plan"))
                .isFalse();
        assertThat(api().get(newOrg().path("/entitlement"))
                        .expect(200)
                        .path("free_plan")
                        .asBoolean())
                .isTrue();
    }
}
