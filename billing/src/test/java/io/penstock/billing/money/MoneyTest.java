package io.penstock.billing.money;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MoneyTest {
    @Test
    void amountsAndPricesAreShownWithTheDigitsOfTheirCurrency() {
        assertThat(Stream.of("USD", "JPY", "KWD").map(currency -> Money.format(-12_340, currency)))
                .containsExactly("-123.40 USD", "-12340 JPY", "-12.340 KWD");
        assertThat(Stream.of("4.7", "0.0850", "100").map(price -> Money.price(new BigDecimal(price), "USD")))
                .containsExactly("4.70", "0.085", "100.00");
        assertThat(Money.price(new BigDecimal("750.0"), "JPY")).isEqualTo("750");
        assertThatThrownBy(() -> Money.exponent("XAU")).hasMessage("XAU has no minor unit");
    }

    @Test
    void aPeriodIsAMonthInUtcWithoutItsEnd() {
        BillingPeriod december = BillingPeriod.of(Instant.parse("2027-12-31T23:59:59.999Z"));

        assertThat(december.start()).isEqualTo("2027-12-01T00:00:00Z");
        assertThat(BillingPeriod.of(december.end())).hasToString("2028-01");
        assertThat(december.previous()).hasToString("2027-11").isLessThan(december);
    }
}
