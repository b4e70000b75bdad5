package io.penstock.controlplane.platform.web;

import io.penstock.protocol.Subjects;
import java.util.regex.Pattern;

/** The subjects that the API accepts: those of the broker, without control characters and of bounded length. */
public final class SubjectPatterns {
    private static final int LONGEST = 255;
    private static final Pattern FUNCTION = Pattern.compile("\\{\\{[^{}]*}}");

    private SubjectPatterns() {}

    /** A subject, with wildcards or without. */
    public static boolean isPattern(String text) {
        return text != null
                && text.length() <= LONGEST
                && text.chars().noneMatch(c -> c <= 0x20 || c == 0x7f)
                && Subjects.isValidPattern(text);
    }

    /** A pattern that is not in the broker's own part of the subjects. */
    public static boolean isOwn(String text) {
        return isPattern(text) && !text.startsWith("$SYS.") && !text.startsWith("$JS.") && !text.startsWith("_INBOX.");
    }

    /** Where something is mapped to; functions such as `{{wildcard(1)}}` may stand for tokens. */
    public static boolean isDestination(String text) {
        return text.length() <= LONGEST && isPattern(FUNCTION.matcher(text).replaceAll("x"));
    }

    /** Whether everything that `inner` matches is matched by `outer`. */
    public static boolean isWithin(String inner, String outer) {
        return Subjects.isSubset(inner, outer);
    }

    /** Whether some subject is matched by both. */
    public static boolean overlap(String one, String two) {
        return Subjects.overlap(one, two);
    }
}
