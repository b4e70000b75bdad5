package io.penstock.billing.customer;

import io.penstock.billing.web.Texts;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;

/** The writable fields of a billing profile. A missing currency keeps the present one; other fields are cleared. */
record ProfileForm(
        String legalName,
        String addressLine1,
        String addressLine2,
        String postalCode,
        String city,
        String region,
        String country,
        String taxId,
        String poNumber,
        List<String> emails,
        String currency) {

    private static final int MAX_LINE = 200;
    private static final int MAX_CODE = 64;
    private static final int MAX_EMAILS = 5;
    private static final Set<String> COUNTRIES = Locale.getISOCountries(Locale.IsoCountryCode.PART1_ALPHA2);

    /** Throws on the first field that is not allowed; the caller's transaction then undoes the rest. */
    void writeTo(Customer customer, List<String> currencies, Printable printable) {
        customer.legalName = printed("legal_name", legalName, MAX_LINE, customer.legalName, printable);
        customer.addressLine1 = printed("address_line1", addressLine1, MAX_LINE, customer.addressLine1, printable);
        customer.addressLine2 = printed("address_line2", addressLine2, MAX_LINE, customer.addressLine2, printable);
        customer.postalCode = printed("postal_code", postalCode, MAX_CODE, customer.postalCode, printable);
        customer.city = printed("city", city, MAX_LINE, customer.city, printable);
        customer.region = printed("region", region, MAX_LINE, customer.region, printable);
        customer.poNumber = printed("po_number", poNumber, MAX_CODE, customer.poNumber, printable);
        customer.emails = Texts.emails("emails", emails, MAX_EMAILS);
        writeTaxFields(customer);
        writeCurrency(customer, currencies);
    }

    /** An issued invoice cannot be corrected, so new text must be printable. Text that is already stored may stay. */
    private static String printed(String field, String text, int maxLength, String stored, Printable printable) {
        String clean = Texts.line(field, text, maxLength);
        if (clean != null && !clean.equals(stored)) {
            for (int character : clean.codePoints().toArray()) {
                if (!printable.prints(character)) {
                    throw ProblemException.invalid(
                            field,
                            "invoices cannot print \"%c\" (U+%04X); use a spelling in Latin letters"
                                    .formatted(character, character));
                }
            }
        }
        return clean;
    }

    private void writeTaxFields(Customer customer) {
        String newCountry = code("country", country);
        if (newCountry != null && !COUNTRIES.contains(newCountry)) {
            throw ProblemException.invalid("country", "a two-letter code of ISO 3166 is needed, such as DE, GB or US");
        }
        String newTaxId = code("tax_id", taxId);
        if (!Objects.equals(newTaxId, customer.taxId) || !Objects.equals(newCountry, customer.country)) {
            if (newTaxId != null) {
                VatIds.check(newTaxId, newCountry);
            }
            customer.taxStatus = newTaxId == null ? TaxStatus.NONE : TaxStatus.UNVERIFIED;
        }
        customer.country = newCountry;
        customer.taxId = newTaxId;
    }

    private void writeCurrency(Customer customer, List<String> currencies) {
        String wanted = code("currency", currency);
        if (wanted == null || wanted.equals(customer.currency)) {
            return;
        }
        if (!currencies.contains(wanted)) {
            throw ProblemException.invalid("currency", "one of " + String.join(", ", currencies));
        }
        if (customer.currencyFixed) {
            throw ProblemException.invalid(
                    "currency",
                    "it stays " + customer.currency + " after the first paid plan, invoice, credit or lost dispute");
        }
        customer.currency = wanted;
    }

    private static String code(String field, String text) {
        String clean = Texts.line(field, text, MAX_CODE);
        return clean == null ? null : clean.toUpperCase(Locale.ROOT);
    }
}
