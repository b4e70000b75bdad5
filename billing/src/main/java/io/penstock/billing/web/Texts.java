package io.penstock.billing.web;

import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ProblemException;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Cleans text that people typed or pasted, or refuses it with the field's name. */
public final class Texts {
    private static final Pattern SPACES = Pattern.compile("[\\s\\p{Z}\\uFEFF\\u200B]+");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cs}\\u202A-\\u202E\\u2066-\\u2069]");

    private Texts() {}

    /** One line with single spaces, in NFC; null when it is missing or blank. */
    public static String line(String field, String text, int maxLength) {
        if (text == null) {
            return null;
        }
        String clean = SPACES.matcher(Normalizer.normalize(text, Normalizer.Form.NFC))
                .replaceAll(" ")
                .strip();
        if (clean.length() > maxLength) {
            throw ProblemException.invalid(field, "at most " + maxLength + " characters");
        }
        if (UNPRINTABLE.matcher(clean).find()) {
            throw ProblemException.invalid(field, "control characters are not allowed");
        }
        return clean.isEmpty() ? null : clean;
    }

    public static String requiredLine(String field, String text, int maxLength) {
        String clean = line(field, text, maxLength);
        if (clean == null) {
            throw ProblemException.invalid(field, "a value is needed");
        }
        return clean;
    }

    /** Mail addresses in lower case, each once. */
    public static List<String> emails(String field, List<String> addresses, int maxCount) {
        if (addresses == null) {
            return List.of();
        }
        if (addresses.size() > maxCount) {
            throw ProblemException.invalid(field, "at most " + maxCount + " addresses");
        }
        return addresses.stream()
                .map(address -> email(field, address))
                .distinct()
                .toList();
    }

    private static String email(String field, String address) {
        String line = requiredLine(field, Mailboxes.bare(address), Mailboxes.MAX_LENGTH);
        String clean = line.toLowerCase(Locale.ROOT);
        if (!Mailboxes.isAddress(clean)) {
            throw ProblemException.invalid(field, "\"" + clean + "\" is not a mail address");
        }
        return clean;
    }
}
