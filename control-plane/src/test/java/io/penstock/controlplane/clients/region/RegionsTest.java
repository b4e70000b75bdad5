package io.penstock.controlplane.clients.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.clients.accountservice.AccountService.RegionStatus;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.testing.TestingAccountService;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RegionsTest {
    private static Regions configured(String... names) {
        Map<String, List<String>> keys = Map.of(
                "penstock.regions", List.of(names),
                "penstock.client-urls", List.of("nats://e"),
                "penstock.broker.urls", List.of("nats://e-inside"),
                "penstock.region.west.client-urls", List.of("nats://w"),
                "penstock.region.west.broker-urls", List.of("nats://w-inside"));
        return new Regions(key -> keys.getOrDefault(key, List.of()));
    }

    @Test
    void theKeysOfAnInstallationWithoutRegionsMakeTheDefaultRegion() {
        assertThat(configured().all())
                .containsExactly(new Region(
                        "default", List.of("nats://e"), List.of(), List.of(), List.of(), List.of("nats://e-inside")));
        assertThat(configured("east", " west").all())
                .extracting(Region::clientUrls)
                .containsExactly(List.of("nats://e"), List.of("nats://w"));
    }

    @Test
    void aWrongConfigurationIsRefusedWithItsCause() {
        assertThatThrownBy(() -> configured("east", "north"))
                .hasMessage("penstock.region.north.client-urls is not set");
        assertThatThrownBy(() -> configured("East")).hasMessageContaining("lower-case");
        assertThatThrownBy(() -> configured("west", "west")).hasMessageContaining("must occur once");
    }

    @Test
    void anAccountWithoutAKnownHomeIsAtHomeInTheDefaultRegion() {
        Regions regions = configured("east", "west");

        assertThat(Regions.names(regions.open(null, List.of()))).containsExactly("east");
        assertThat(Regions.names(regions.open("gone", List.of("east", "west")))).containsExactly("east", "west");
        assertThat(Regions.names(regions.open("west", List.of("gone", "east")))).containsExactly("west", "east");
    }

    @Test
    void aRegionThatIsDownComesLastAndLacksTheClaimsOfChangedAccounts() {
        Regions regions = configured("east", "west");
        TestingAccountService service = new TestingAccountService();
        service.regions(List.of(
                new RegionStatus("east", false, 0, List.of("changed")), new RegionStatus("west", true, 1, List.of())));
        RegionHealth health = new RegionHealth(regions, service, new Ids(Clock.systemUTC()), Clock.systemUTC());

        health.refresh();

        assertThat(Regions.names(health.healthyFirst(regions.all()))).containsExactly("west", "east");
        assertThat(Regions.names(health.lacking("changed", regions.all()))).containsExactly("east");
        assertThat(health.lacking("other", regions.all())).isEmpty();
        assertThatThrownBy(() -> health.requireUp(regions.home(null), "Wait."))
                .hasMessage("Region east cannot be reached. Wait.");
    }

    @Test
    void anMqttAddressNeedsItsScheme() {
        assertThatThrownBy(() -> new Regions(key -> key.endsWith("urls") ? List.of("nats://e:1883") : List.of()))
                .hasMessageContaining("must be mqtt://HOST:PORT");
    }
}
