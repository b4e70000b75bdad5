package io.penstock.billing.customer;

import io.penstock.support.problem.ProblemException;
import java.util.Map;
import java.util.regex.Pattern;

/** Checks the form of European VAT ids. Staff check whether an id is registered. */
final class VatIds {
    private static final Pattern ANY_TAX_ID = Pattern.compile("[A-Z0-9][A-Z0-9&+*]{3,}");
    private static final Map<String, Form> BY_PREFIX = Map.ofEntries(
            form("AT", "U\\d{8}", "U12345678"),
            form("BE", "[01]?\\d{9}", "0123456789"),
            form("BG", "\\d{9,10}", "123456789"),
            form("CH", "E\\d{9}(MWST|TVA|IVA|TPV)?", "E-123.456.789"),
            form("CY", "\\d{8}[A-Z]", "12345678L"),
            form("CZ", "\\d{8,10}", "12345678"),
            form("DE", "\\d{9}", "123456789"),
            form("DK", "\\d{8}", "12345678"),
            form("EE", "\\d{9}", "123456789"),
            form("EL", "\\d{9}", "123456789"),
            form("ES", "[A-Z\\d]\\d{7}[A-Z\\d]", "B12345678"),
            form("FI", "\\d{8}", "12345678"),
            form("FR", "[A-Z\\d]{2}\\d{9}", "12345678901"),
            form("GB", "\\d{9}|\\d{12}|(GD|HA)\\d{3}", "123456789"),
            form("GR", "\\d{9}", "123456789"),
            form("HR", "\\d{11}", "12345678901"),
            form("HU", "\\d{8}", "12345678"),
            form("IE", "\\d[A-Z\\d+*]\\d{5}[A-Z]{1,2}", "1234567AB"),
            form("IT", "\\d{11}", "12345678901"),
            form("LT", "\\d{9}|\\d{12}", "123456789"),
            form("LU", "\\d{8}", "12345678"),
            form("LV", "\\d{11}", "12345678901"),
            form("MT", "\\d{8}", "12345678"),
            form("NL", "\\d{9}B\\d{2}", "123456789B01"),
            form("NO", "\\d{9}(MVA)?", "123456789MVA"),
            form("PL", "\\d{10}", "1234567890"),
            form("PT", "\\d{9}", "123456789"),
            form("RO", "\\d{2,10}", "1234567890"),
            form("SE", "\\d{12}", "123456789001"),
            form("SI", "\\d{8}", "12345678"),
            form("SK", "\\d{10}", "1234567890"),
            form("XI", "\\d{9}|\\d{12}|(GD|HA)\\d{3}", "123456789"));

    private record Form(Pattern afterPrefix, String example) {}

    private VatIds() {}

    /** National tax numbers pass, although some start with letters that look like a prefix. {@code country} may be null. */
    static void check(String taxId, String country) {
        String compact = taxId.replaceAll("[ ./-]", "");
        if (!ANY_TAX_ID.matcher(compact).matches()) {
            throw ProblemException.invalid("tax_id", "at least four letters or digits are needed, such as DE123456789");
        }
        String prefix = compact.substring(0, 2);
        Form form = BY_PREFIX.get(prefix);
        boolean european = country == null || BY_PREFIX.containsKey(country);
        boolean vatId = form != null && (prefix.equals(country) || (european && Character.isDigit(compact.charAt(2))));
        if (vatId && !form.afterPrefix().matcher(compact.substring(2)).matches()) {
            throw ProblemException.invalid(
                    "tax_id", "a VAT id that starts with " + prefix + " has the form " + form.example());
        }
    }

    private static Map.Entry<String, Form> form(String prefix, String pattern, String example) {
        return Map.entry(prefix, new Form(Pattern.compile(pattern), prefix + example));
    }
}
