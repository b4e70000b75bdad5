package io.penstock.billing.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WorstCaseTest {
    private static final String SHIPPED = new String(CatalogFile.shipped(), UTF_8);

    private static WorstCase of(String text, String plan, int version) {
        CatalogFile file = CatalogFile.parse("plans.yaml", text.getBytes(UTF_8));
        return WorstCase.of(file.book().version(plan, version), file.unitCosts());
    }

    @Test
    void theDefaultPlanCostsAtMostTenDollarsAndEveryPublicPlanHasABound() {
        CatalogFile file = CatalogFile.parse("plans.yaml", CatalogFile.shipped());
        assertThat(file.unitCosts()).isEqualTo(UnitCosts.ASSUMED);
        assertThat(WorstCase.of(file.book().defaultVersion(), file.unitCosts()).total())
                .hasValueSatisfying(total -> assertThat(total).isLessThanOrEqualTo(BigDecimal.TEN));
        assertThat(file.book().offers())
                .filteredOn(PlanVersion::isPublic)
                .allSatisfy(
                        plan -> assertThat(WorstCase.of(plan, file.unitCosts()).unbounded())
                                .isEmpty());
    }

    @Test
    void aVersionThatCapsOnlyEgressHasNoBound() {
        WorstCase third = of(SHIPPED, "free", 3);
        assertThat(third.total()).isEmpty();
        assertThat(third.unbounded()).contains("ingress_bytes", "rest_bytes", "egress_bytes_per_second");
    }

    @Test
    void rowsFollowTheOperatorsCostsAndNodes() {
        String edited = SHIPPED.replace("internet: 0.09", "internet: \"0,5\"").replace("nodes: 3 }", "nodes: 9 }");
        List<WorstCase.Row> rows = of(edited, "free", 4).rows();

        // 24 GB at 0.5 and one zone; 25 GB to five replicas; 16 MiB for 3 accounts, 9 nodes and 30 s.
        assertThat(row(rows, "egress_bytes").cost()).isEqualByComparingTo("12.48");
        assertThat(row(rows, "write_bytes").cost()).isEqualByComparingTo("2.5");
        assertThat(row(rows, "bytes_per_second").gigabytes()).isEqualByComparingTo("13.58954496");
    }

    @Test
    void aTrialPaysForNoStorageAndHasABound() {
        CatalogFile file = CatalogFile.parse("plans.yaml", CatalogFile.shipped());
        WorstCase trial = WorstCase.ofTrial(file.book(), file.book().version("developer", 4), file.unitCosts());
        assertThat(row(trial.rows(), "storage_byte_seconds").gigabytes()).isEqualByComparingTo("107.3741824");
        assertThat(trial.unbounded()).isEmpty();
    }

    @Test
    void aStrangerCostsAtMostTenFeesBeforeAFirstPaymentOnEveryShippedPlan() throws IOException {
        CatalogFile file = CatalogFile.parse("plans.yaml", CatalogFile.shipped());
        String manual = Files.readString(Path.of("../docs/operations/costs.md"));

        assertThat(file.book().offers())
                .filteredOn(PlanVersion::priced)
                .hasSize(2)
                .allSatisfy(plan -> {
                    BigDecimal most = WorstCase.ofUnpaid(
                                    file.book(), plan, file.book().defaultVersion(), file.unitCosts())
                            .total()
                            .orElseThrow();
                    assertThat(most).isLessThanOrEqualTo(BigDecimal.valueOf(10 * plan.price("USD"), 2));
                    assertThat(manual)
                            .contains("| %s | %s | %s |"
                                    .formatted(
                                            plan.name(),
                                            plan.price("USD") / 100,
                                            most.setScale(2, RoundingMode.HALF_UP)));
                });
    }

    @Test
    void payingForDeveloperLeavesProBoundedAtDevelopersRates() throws IOException {
        CatalogFile file = CatalogFile.parse("plans.yaml", CatalogFile.shipped());
        PriceBook book = file.book();
        PlanVersion pro = book.version("pro", 5);
        PlanVersion covered = UnpaidTerms.coveredBy(book, 19_899, "USD");

        BigDecimal most =
                WorstCase.ofUnpaid(book, pro, covered, file.unitCosts()).total().orElseThrow();

        assertThat(UnpaidTerms.firstPayment(book, pro, "USD")).isEqualTo(19_900);
        assertThat(UnpaidTerms.coveredBy(book, 2899, "USD").key()).isEqualTo("free");
        assertThat(UnpaidTerms.of(book, pro, covered).plan().limits())
                .containsEntry("bytes_per_second", 200L << 20)
                .containsEntry("egress_bytes_per_second", 200L << 20);
        assertThat(most).isLessThanOrEqualTo(BigDecimal.valueOf(10 * 199));
        assertThat(Files.readString(Path.of("../docs/operations/costs.md")))
                .contains("| Pro, with only Developer paid for | 199 | %s |"
                        .formatted(most.setScale(2, RoundingMode.HALF_UP)));
    }

    @Test
    void unpaidTimeHasItsCapsOnceTheDefaultPlansRatesAndFullStorageUntilDeletion() {
        CatalogFile file = CatalogFile.parse("plans.yaml", CatalogFile.shipped());

        List<WorstCase.Row> rows = WorstCase.ofUnpaid(
                        file.book(), file.book().version("pro", 5), file.book().defaultVersion(), file.unitCosts())
                .rows();

        // 1,200 GB at 0.11; 32 MiB for 50 accounts, 3 nodes and 30 s; 1 TiB at 0.08 for 131 of 30 days.
        assertThat(row(rows, "egress_bytes").cost()).isEqualByComparingTo("132");
        assertThat(row(rows, "egress_bytes_per_second").gigabytes()).isEqualByComparingTo("150.994944");
        assertThat(row(rows, "storage_byte_seconds").cost().setScale(2, RoundingMode.HALF_UP))
                .isEqualByComparingTo("384.10");
    }

    @Test
    void everyShippedVersionMovesToTheNewestWhichSellsNothingBelowItsCost() {
        CatalogFile file = CatalogFile.parse("plans.yaml", CatalogFile.shipped());

        for (List<PlanVersion> versions : file.book().plans().values()) {
            PlanVersion newest = versions.getLast();
            assertThat(Losses.of(newest, file.unitCosts())).isEmpty();
            assertThat(Losses.unchecked(newest, file.unitCosts())).isEmpty();
            assertThat(versions.subList(0, versions.size() - 1))
                    .allSatisfy(old -> assertThat(old.moveTo()).isEqualTo(newest.version()));
        }
    }

    @Test
    void theCommandNamesEachPriceBelowItsCostInAnyTierAndCurrency(@TempDir Path folder) throws IOException {
        assertThat(check(folder, SHIPPED))
                .contains(
                        "No price for further use is below its cost",
                        "pro, in all until a first payment: ",
                        "pro, in all if only developer is paid for: ");

        assertThat(check(folder, SHIPPED.replace("        move_to: 5\n", "")))
                .contains(
                        "pro, version 4: egress_bytes sells for 0.05 USD and costs 0.11",
                        "developer, version 4: rest_bytes sells for 0.1 EUR and costs 0.1025",
                        "developer, version 4: ingress_bytes sells for 3 JPY and costs 3.035")
                .doesNotContain("ingress_bytes sells for 0.02 USD");
        assertThat(check(folder, SHIPPED.replace("{ currency: USD", "{ currency: CHF")))
                .contains("pro, version 5: no fee gives a rate of exchange for EUR");
    }

    private static String check(Path folder, String catalogue) throws IOException {
        Path file = Files.writeString(folder.resolve("plans.yaml"), catalogue);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        assertThat(CheckCatalog.run(new String[] {file.toString()}, out, out)).isZero();
        return bytes.toString(UTF_8);
    }

    @Test
    void aMissingCostIsNamed() {
        assertThatThrownBy(() -> of(SHIPPED.replace(" disk: 0.08,", ""), "free", 4))
                .hasMessageContaining("disk");
    }

    private static WorstCase.Row row(List<WorstCase.Row> rows, String name) {
        return rows.stream().filter(row -> row.name().equals(name)).findFirst().orElseThrow();
    }
}
