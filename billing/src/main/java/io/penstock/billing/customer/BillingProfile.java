package io.penstock.billing.customer;

import static java.util.function.Predicate.not;

import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A customer's billing details as the API shows them. */
record BillingProfile(
        String legalName,
        String addressLine1,
        String addressLine2,
        String postalCode,
        String city,
        String region,
        String country,
        String taxId,
        TaxStatus taxStatus,
        String poNumber,
        List<String> emails,
        String currency,
        boolean currencyFixed,
        boolean complete,
        String etag)
        implements Tagged {

    static BillingProfile of(Customer customer) {
        return new BillingProfile(
                customer.legalName,
                customer.addressLine1,
                customer.addressLine2,
                customer.postalCode,
                customer.city,
                customer.region,
                customer.country,
                customer.taxId,
                customer.taxStatus,
                customer.poNumber,
                customer.emails,
                customer.currency,
                customer.currencyFixed,
                customer.hasCompleteProfile(),
                Etags.ofVersion(customer.profileVersion));
    }

    /** The first field that a complete profile needs, that {@code earlier} had and that this one lacks. */
    Optional<String> neededFieldClearedSince(BillingProfile earlier) {
        return lacking().stream().filter(not(earlier.lacking()::contains)).findFirst();
    }

    private List<String> lacking() {
        return Stream.of(
                        legalName == null ? "legal_name" : null,
                        addressLine1 == null ? "address_line1" : null,
                        city == null ? "city" : null,
                        country == null ? "country" : null)
                .filter(Objects::nonNull)
                .toList();
    }
}
