package io.penstock.billing.invoice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.LineKind;
import io.penstock.billing.tax.Tax;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DraftTest {
    private static final Tax TEN_PERCENT = new Tax(BigDecimal.TEN, null);

    private static Charge charge(long amount) {
        return new Charge(LineKind.USAGE, "Egress", null, null, amount, null);
    }

    @Test
    void eachLineIsTaxedAndRoundedByItself() {
        Draft draft = Draft.of(List.of(charge(105), charge(105), charge(104)), TEN_PERCENT, 0, 0, 100);

        assertThat(draft.lines()).extracting(Draft.Line::tax).containsExactly(11L, 11L, 10L);
        assertThat(List.of(draft.subtotal(), draft.tax(), draft.total())).containsExactly(314L, 32L, 346L);
    }

    /** The tax is 10% and the minimum charge 100. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # net | carried in | credit | applied | total | carried, in less out
              91  |  0 |    0 |    0 |  100 |   0
              90  |  0 |    0 |    0 |    0 | -99
              1   |  0 |    0 |    0 |    0 |  -1
              90  |  1 |    0 |    0 |  100 |   1
              10  | 50 |    0 |    0 |    0 | -11
             1000 |  0 | 1000 | 1000 |  100 |   0
             1000 |  0 | 1001 | 1001 |    0 | -99
             1000 |  0 | 1100 | 1100 |    0 |   0
             1000 | 50 | 5000 | 1150 |    0 |  50
              -10 |  0 |  500 |    0 |  -11 |   0
             -100 | 50 |  500 |    0 |  -60 |  50
              200 | -5 |    0 |    0 |  215 |  -5
            """)
    void creditPaysAfterTaxAndOnlyARestBelowTheMinimumIsCarried(
            long net, long carriedIn, long credit, long applied, long total, long carried) {
        Draft draft = Draft.of(List.of(charge(net)), TEN_PERCENT, carriedIn, credit, 100);

        assertThat(List.of(draft.creditsApplied(), draft.total(), draft.carriedOver()))
                .containsExactly(applied, total, carried);
        assertThat(draft.lines()).noneMatch(line -> line.charge().amount() == 0);
    }
}
