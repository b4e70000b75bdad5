package io.penstock.broker.options;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where a browser's page comes from. Scheme and host are in lower case. */
public record WebOrigin(String scheme, String host, int port) {
    // java.net.URI has no host for names with an underscore, which browsers do send.
    private static final Pattern URL =
            Pattern.compile("([a-z][a-z0-9+.-]*)://(\\[[0-9a-f:.]+]|[^\\s/?#:@\\[\\]]+)(?::([0-9]{1,5}))?(?:[/?].*)?");

    /** The origin of an absolute URL, or null when the text is none. */
    public static WebOrigin parse(String url) {
        Matcher parts = URL.matcher(url.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return null;
        }
        int standard = parts.group(1).equals("https") ? 443 : 80;
        return new WebOrigin(
                parts.group(1), parts.group(2), parts.group(3) == null ? standard : Integer.parseInt(parts.group(3)));
    }
}
