package io.penstock.broker.auth.login;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the account that a user JWT names, cheaply enough for an event loop. Nothing is verified: use it only to queue. */
public final class ClaimedAccount {
    private static final List<Pattern> FIELDS = List.of(field("issuer_account"), field("iss"));

    private ClaimedAccount() {}

    private static Pattern field(String name) {
        return Pattern.compile("\"" + name + "\"\\s*+:\\s*+\"(A[A-Z2-7]{55})\"");
    }

    /** Returns an empty string for a missing or malformed token. */
    public static String of(String jwt) {
        String[] parts = jwt == null ? new String[0] : jwt.split("\\.", 3);
        if (parts.length < 3) {
            return "";
        }
        try {
            String payload = new String(Base64.getUrlDecoder().decode(parts[1]), StandardCharsets.ISO_8859_1);
            return FIELDS.stream()
                    .map(field -> field.matcher(payload))
                    .filter(Matcher::find)
                    .map(found -> found.group(1))
                    .findFirst()
                    .orElse("");
        } catch (IllegalArgumentException _) {
            return "";
        }
    }
}
