package io.penstock.billing.tax;

import io.penstock.billing.customer.Customer;

/** Decides how a customer is taxed. An adapter for a tax service would implement this port. */
public interface TaxRates {
    Tax of(Customer customer);
}
