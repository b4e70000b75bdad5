package io.penstock.support.mail;

import java.net.IDN;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the spellings of an e-mail address. */
public final class Mailboxes {
    private static final Pattern NAMED = Pattern.compile("(?:\"[^\"]*\" ?|[^<>@]*)<([^<>]*)>");
    private static final Pattern ADDRESS =
            Pattern.compile("[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)+");

    public static final int MAX_LENGTH = 254;

    private Mailboxes() {}

    /** Whether this is one bare address in ASCII, without quotes. Alerts and bills go only to such addresses. */
    public static boolean isAddress(String text) {
        return text.length() <= MAX_LENGTH && ADDRESS.matcher(text).matches();
    }

    /**
     * The address in {@code Name <a@example.com>} or {@code mailto:a@example.com}. Null stays null, and a list of addresses
     * is left for the caller's check to refuse. The console and the provider share tests/mail-addresses.json with this rule.
     */
    public static String bare(String typed) {
        if (typed == null) {
            return null;
        }
        String text = typed.replaceAll("[\\u200B\\u200E\\u200F\\u2060]", "")
                .replaceAll("[\\s\\p{Z}\\uFEFF]+", " ")
                .strip()
                .replaceFirst(" ?[,;]$", "");
        Matcher named = NAMED.matcher(text);
        return (named.matches() ? named.group(1).strip() : text).replaceFirst("(?i)^mailto:", "");
    }

    /**
     * The address without case, quotes, {@code +tag} and a final dot, and for Gmail without the dots that it ignores. For
     * counting only: mail goes to the address as given.
     */
    public static String canonical(String email) {
        String address =
                Normalizer.normalize(email.strip(), Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
        int at = address.lastIndexOf('@');
        if (at < 0) {
            return address;
        }
        String name = address.substring(0, at).replaceAll("[\"\\\\]", "").replaceFirst("\\+.*", "");
        String domain = IDN.toUnicode(address.substring(at + 1)).replaceFirst("\\.$", "");
        return "gmail.com".equals(domain) || "googlemail.com".equals(domain)
                ? name.replace(".", "") + "@gmail.com"
                : name + "@" + domain;
    }
}
