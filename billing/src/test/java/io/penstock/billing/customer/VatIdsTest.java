package io.penstock.billing.customer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VatIdsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "ATU12345678",
                "BE0123456789",
                "BG1234567890",
                "CHE123456789",
                "CY12345678L",
                "CZ1234567890",
                "DE123456789",
                "DK12345678",
                "EE123456789",
                "ESB12345678",
                "FI12345678",
                "FRXX123456789",
                "GB123456789012",
                "HR12345678901",
                "HU12345678",
                "IE1234567FA",
                "IT12345678901",
                "LT123456789012",
                "LU12345678",
                "LV12345678901",
                "MT12345678",
                "NL123456789B01",
                "NO123456789MVA",
                "PL1234567890",
                "PT123456789",
                "RO1234567890",
                "SE123456789001",
                "SI12345678",
                "SK1234567890"
            })
    void aCountrysLongestIdPassesAndOneMoreDigitDoesNot(String id) {
        String country = id.substring(0, 2);

        VatIds.check(id, country);

        assertThatThrownBy(() -> VatIds.check(id + "1", country)).hasMessageContaining("starts with " + country);
    }

    @Test
    void aPrefixMeansAVatIdOnlyInEuropeOrWithoutACountry() {
        VatIds.check("DE123", "US");

        assertThatThrownBy(() -> VatIds.check("DE123", null)).hasMessageContaining("DE123456789");
        assertThatThrownBy(() -> VatIds.check("DE123", "FR")).hasMessageContaining("DE123456789");
    }
}
