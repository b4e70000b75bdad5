package io.penstock.controlplane.platform.web;

import io.penstock.support.problem.ProblemException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** What names look like. */
public final class Names {
    /** Projects, accounts, signing-key groups. */
    public static final String SLUG = "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?";

    public static final String SLUG_RULE = "1 to 63 of a-z, 0-9 and -, with no - at the ends";

    /** Users of an account. */
    public static final String USER = "[A-Za-z0-9]([A-Za-z0-9._@-]{0,61}[A-Za-z0-9])?";

    public static final String USER_RULE = "1 to 63 letters, digits and . _ @ -, with a letter or digit at both ends";

    /** A connector's user and consumer. The group is the connector's id. */
    public static final String CONNECTOR = "connector-(conn_[0-9A-Z]{26})";

    /** Streams and consumers; see {@link #isBrokerName}. */
    public static final String BROKER_RULE = "1 to 255 bytes of UTF-8, without white space and without . * > / \\";

    private static final Pattern BROKER = Pattern.compile("[^\\x00\\t\\n\\f\\r .*>/\\\\]+");
    private static final int LONGEST_BROKER_NAME = 255;

    /** Key-value and object buckets, as all clients name them. */
    public static final String BUCKET = "[A-Za-z0-9_-]{1,251}";

    /** A public user nkey. */
    public static final String USER_KEY = "U[A-Z2-7]{55}";

    public static final String USER_KEY_RULE = "a public user nkey: U and 55 more characters";

    private static final int LONGEST_DISPLAY_NAME = 100;

    private Names() {}

    /** Trims or refuses the name of an alert rule, channel, connector or edge site, which only people read. */
    public static String display(String given) {
        String name = given.strip();
        if (name.isEmpty()
                || name.codePointCount(0, name.length()) > LONGEST_DISPLAY_NAME
                || !isWellFormed(name)
                || name.chars().anyMatch(Character::isISOControl)) {
            throw ProblemException.invalid("name", "1 to " + LONGEST_DISPLAY_NAME + " characters on one line");
        }
        return name;
    }

    /** Whether the broker takes this as the name of a stream or consumer. */
    public static boolean isBrokerName(String name) {
        return BROKER.matcher(name).matches()
                && isWellFormed(name)
                && name.getBytes(StandardCharsets.UTF_8).length <= LONGEST_BROKER_NAME;
    }

    /** False for text with half of a surrogate pair, which UTF-8 would replace by a question mark. */
    public static boolean isWellFormed(String text) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    /** The name as one segment of a URL's path. */
    public static String inPath(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** The text as one word of a POSIX shell. */
    public static String inShell(String text) {
        return text.matches("[A-Za-z0-9_.,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Whether the stream's name is the prefix and the name of a bucket. */
    public static boolean isBucketStream(String prefix, String stream) {
        return stream.startsWith(prefix) && stream.substring(prefix.length()).matches(BUCKET);
    }
}
