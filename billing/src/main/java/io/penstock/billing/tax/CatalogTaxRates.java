package io.penstock.billing.tax;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.TaxStatus;
import jakarta.inject.Singleton;
import java.math.BigDecimal;

/** The catalogue's rate for the customer's country. A customer who gave no country counts as being in the seller's. */
@Singleton
class CatalogTaxRates implements TaxRates {
    private final Catalog catalog;

    CatalogTaxRates(Catalog catalog) {
        this.catalog = catalog;
    }

    @Override
    public Tax of(Customer customer) {
        PriceBook book = catalog.current();
        String home = book.seller().country();
        String country = customer.country == null ? home : customer.country;
        if (customer.taxStatus == TaxStatus.VALID && !country.equals(home)) {
            return Tax.REVERSE_CHARGE;
        }
        BigDecimal percent = book.taxRates().get(country);
        return percent == null ? Tax.NONE : new Tax(percent, null);
    }
}
