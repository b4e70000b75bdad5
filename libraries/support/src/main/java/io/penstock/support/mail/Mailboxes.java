package io.penstock.support.mail;

import java.net.IDN;
import java.text.Normalizer;
import java.util.Locale;

/** Tells which spellings of an e-mail address reach the same mailbox. For counting only: mail goes to the address as given. */
public final class Mailboxes {
    private Mailboxes() {}

    /** The address without case, quotes, {@code +tag} and a final dot, and for Gmail without the dots that it ignores. */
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
