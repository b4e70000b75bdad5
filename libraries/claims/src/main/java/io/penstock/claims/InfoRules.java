package io.penstock.claims;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** What nats-io/jwt demands of the description and the link of an account or an export. */
final class InfoRules {
    static final int MAX_BYTES = 8 * 1024;

    /** Scheme, optional user, host, optional port; Go allows anything but control characters behind them. */
    private static final Pattern URL = Pattern.compile(
            "[A-Za-z][A-Za-z0-9+.-]*://([^/?#\\s]*@)?" + "(\\[[^\\]]+]|[^/?#:@\\s]+)(:\\d*)?([/?#]\\P{Cntrl}*)?");

    private InfoRules() {}

    static void validate(String what, String description, String url, ValidationResults results) {
        if (isTooLong(description) || isTooLong(url)) {
            results.unportable("description and info_url of " + what + " may have " + MAX_BYTES + " bytes");
        } else if (!url.isEmpty() && !URL.matcher(url).matches()) {
            results.unportable("info_url of " + what + " needs a scheme and a host");
        }
    }

    private static boolean isTooLong(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES;
    }
}
