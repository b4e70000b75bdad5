package io.penstock.billing.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.roll.PreviousRelease;
import io.penstock.billing.testing.BillingTest;
import io.penstock.billing.testing.Database;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.enterprise.event.Event;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@QuarkusTest
class CatalogTest extends BillingTest {
    @Inject
    TestingCatalog plans;

    @Inject
    SoldVersions sold;

    @Inject
    Event<CatalogChanged> changes;

    @Inject
    PreviousRelease previous;

    private Catalog startedOn(Path file) {
        Catalog catalog = new Catalog(Optional.of(file), sold, changes);
        catalog.start(new StartupEvent());
        return catalog;
    }

    @Test
    void picksUpAnEditAndKeepsTheLastGoodOne(@TempDir Path folder) throws IOException {
        newOrg();
        Path file = Files.writeString(folder.resolve("plans.yaml"), plans.text());
        Catalog catalog = startedOn(file);
        String longerTerms = plans.text().replace("payment_terms_days: 14", "payment_terms_days: 30");

        Files.writeString(file, longerTerms);
        catalog.round();
        assertThat(catalog.current().paymentTermsDays()).isEqualTo(30);

        Files.writeString(file, plans.text().replace("members: 5\n", "members: 4\n"));
        catalog.round();
        assertThat(catalog.current().paymentTermsDays()).isEqualTo(30);
        assertThat(new CatalogHealth(catalog).call().getData().orElseThrow().get("refused_edit"))
                .asString()
                .matches(".*plans.yaml:\\d+: version 1 of plan free has been sold and cannot be changed.*");

        Files.delete(file);
        catalog.round();
        assertThat(catalog.refusal()).contains(file + ": there is no such file");

        Files.writeString(file, longerTerms);
        catalog.round();
        assertThat(new CatalogHealth(catalog).call().getData()).isEmpty();
    }

    @Test
    void theShippedFileSellsAndAnnouncesNothingNewUntilThePreviousReleaseHasGone() throws Exception {
        // Other tests have sold plans that the shipped file lacks.
        SoldVersions none = new SoldVersions(transactions, sql, previous) {
            @Override
            List<SoldVersion> all() {
                return List.of();
            }
        };
        Catalog catalog = new Catalog(Optional.empty(), none, changes);
        try (Connection _ = Database.connectAsPreviousRelease()) {
            catalog.start(new StartupEvent());
            clock.advance(Duration.ofHours(1));
            catalog.round();

            assertThat(catalog.current().offers()).map(PlanVersion::version).containsExactly(4, 4, 4, 1);
            assertThat(catalog.current().plans().values().stream().flatMap(List::stream))
                    .allMatch(plan -> plan.moveTo() == null);
        } finally {
            Database.awaitEndOfPreviousRelease();
        }
        clock.advance(Duration.ofMinutes(1));
        catalog.round();

        assertThat(catalog.current().version("pro", 4).moveTo()).isEqualTo(5);
    }

    @Test
    void badFileStopsTheStart(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("plans.yaml"), "\nplan: free\n");

        assertThatThrownBy(() -> startedOn(file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(file + ":2: unknown key `plan`");
    }

    @Test
    void listsPublicPlansInTheAskedCurrency() {
        JsonNode data = api().get("/plans?currency=jpy").expect(200).get("data");

        assertThat(data.findValuesAsText("key")).containsExactly("free", "developer", "pro");
        assertThat(data.findValuesAsText("default")).containsExactly("true", "false", "false");
        assertThat(data.at("/2/price").asLong()).isEqualTo(30_000);
        assertThat(data.at("/2/meters/0").toString()).isEqualTo("""
                {"meter":"egress_bytes","unit":"GB","included":"1000","capped":false,"pricing":"graduated",\
                "package_size":null,"tiers":[{"up_to":"10000","unit_price":"12"},{"up_to":null,"unit_price":"7.5"}]}""");
        assertThat(api().get("/staff/plans").expect(200).findValuesAsText("key"))
                .contains("unlimited");
        api().get("/plans?currency=CHF").expect(422);
    }
}
