package io.penstock.controlplane.delivery.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.testing.ConnectorSeeds;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.net.URI;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The application has one region, so this test builds its own {@link Heartbeats} with two. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class ConnectorRegionsTest {
    private static final Regions REGIONS = new Regions(key -> {
        if (key.equals("penstock.regions")) {
            return List.of("east", "west");
        }
        return key.endsWith("urls") && !key.endsWith("mqtt-urls") ? List.of("nats://broker.test:4222") : List.of();
    });

    private final Heartbeats heartbeats = new Heartbeats(
            bean(Tenancy.class),
            new Leases(bean(Sql.class), REGIONS),
            bean(Reports.class),
            REGIONS,
            bean(AccountService.class),
            bean(Ids.class));

    @TestHTTPResource("/")
    URI base;

    @AfterEach
    void removeWorkers() throws SQLException {
        PostgresResource.force("delete from connector_worker");
    }

    @Test
    void aConnectorRunsInItsRegionOrInTheDefaultOneIfThatIsGone() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "connector-regions");
        tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>")));
        Map<String, String> ids = new HashMap<>();
        new ConnectorSeeds().add(tenant, ids);
        String id = ids.get("connector");

        PostgresResource.force("update connector set paused = false, region = 'west' where id = '" + id + "'");
        assertThat(assignedIn("east")).doesNotContain(id);
        assertThat(assignedIn("west")).contains(id);
        PostgresResource.force("update connector set region = 'gone' where id = '" + id + "'");
        assertThat(assignedIn("west")).doesNotContain(id);
        assertThat(assignedIn("east")).contains(id);
        assertThatThrownBy(() -> assignedIn("north")).isInstanceOf(ProblemException.class);
    }

    private List<String> assignedIn(String region) {
        return heartbeats
                .answer("worker-" + region, new Heartbeat(region, 100, false, List.of(), List.of()))
                .assignments()
                .stream()
                .map(Assignment::id)
                .toList();
    }

    private static <T> T bean(Class<T> type) {
        return CDI.current().select(type).get();
    }
}
