package io.penstock.billing.invoice;

import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.customer.Customer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The seller or the customer as an invoice names them. {@code country} and {@code taxId} may be null. */
public record Party(String name, List<String> address, String country, String taxId) {
    static Party of(PriceBook.Seller seller) {
        return new Party(seller.name(), seller.address(), seller.country(), seller.taxId());
    }

    static Party of(Customer customer) {
        String town = Stream.of(customer.postalCode, customer.city)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
        return new Party(
                Objects.requireNonNullElse(customer.legalName, customer.name),
                Stream.of(customer.addressLine1, customer.addressLine2, town, customer.region)
                        .filter(line -> line != null && !line.isEmpty())
                        .toList(),
                customer.country,
                customer.taxId);
    }
}
