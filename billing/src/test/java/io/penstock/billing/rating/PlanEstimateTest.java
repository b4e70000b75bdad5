package io.penstock.billing.rating;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.catalog.CatalogFile;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.catalog.PricedMeter;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The newest shipped plans cost what the guide says. */
class PlanEstimateTest {
    private static final long GB = 1_000_000_000;
    private static final PriceBook BOOK =
            CatalogFile.parse("plans.yaml", CatalogFile.shipped()).book();

    private static PlanEstimate estimate(String plan, PricedMeter meter, long used) {
        Map<PricedMeter, Long> use = new EnumMap<>(PricedMeter.class);
        Stream.of(PricedMeter.values()).forEach(each -> use.put(each, each == meter ? used : 0));
        return PlanEstimate.of(BOOK.newest(plan).orElseThrow(), "USD", use);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            free      | EGRESS      |    51 |     0
            developer | EGRESS      |   100 |  2900
            developer | EGRESS      |   101 |  2912
            developer | STORAGE     |    21 |  2920
            developer | ARCHIVE     |    51 |  2904
            developer | CONNECTIONS |   500 |  2900
            developer | CONNECTIONS |   501 |  3400
            developer | CONNECTIONS |   601 |  3900
            pro       | EGRESS      |  1001 | 19912
            pro       | EGRESS      | 11001 | 134911
            pro       | STORAGE     |   201 | 19915
            pro       | ARCHIVE     |   501 | 19903
            pro       | CONNECTIONS |  2500 | 19900
            pro       | CONNECTIONS |  2600 | 20300
            """)
    void aMonthCostsTheFeeAndWhatIsBeyondTheAllowance(String plan, PricedMeter meter, long units, long cents) {
        assertThat(estimate(plan, meter, meter == PricedMeter.CONNECTIONS ? units : units * GB)
                        .total())
                .isEqualTo(cents);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            free      | EGRESS      | 20000000000
            free      | INGRESS     | 20000000000
            free      | STORAGE     | 16106127360
            free      | ARCHIVE     | 10737418240
            free      | CONNECTIONS | 150
            developer | ARCHIVE     | 1099511627776
            pro       | ARCHIVE     | 10995116277760
            """)
    void useIsOverTheLimitFromTheFirstUnitAboveIt(String plan, PricedMeter meter, long limit) {
        assertThat(estimate(plan, meter, limit).lines()).noneMatch(PlanEstimate.Line::overLimit);
        assertThat(estimate(plan, meter, limit + 1).lines())
                .filteredOn(PlanEstimate.Line::overLimit)
                .extracting(PlanEstimate.Line::meter)
                .containsExactly(meter.key());
        assertThat(estimate("unlimited", meter, limit + 1).lines()).noneMatch(PlanEstimate.Line::overLimit);
    }

    @Test
    void storageAndArchiveAreEstimatedApartWithAndWithoutTheAllowance() {
        assertThat(StorageEstimate.of(BOOK.newest("developer").orElseThrow(), "USD", 30 * GB, 75 * GB))
                .isEqualTo(new StorageEstimate(
                        "USD",
                        "30",
                        "20",
                        200,
                        600,
                        true,
                        new StorageEstimate.Archive("USD", "75", "50", 100, 300, true)));
        assertThat(StorageEstimate.of(BOOK.defaultVersion(), "USD", GB / 2, null))
                .isEqualTo(new StorageEstimate("USD", "0.5", "0", 0, 0, false, null));
    }
}
