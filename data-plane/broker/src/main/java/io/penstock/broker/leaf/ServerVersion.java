package io.penstock.broker.leaf;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A version of nats-server, without its suffix. */
public record ServerVersion(int major, int minor, int patch) {
    private static final Pattern FORM = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6})([-+].*)?");

    /** Null when the text is null or no version. */
    public static ServerVersion parse(String text) {
        Matcher parts = FORM.matcher(text == null ? "" : text.strip());
        return parts.matches()
                ? new ServerVersion(
                        Integer.parseInt(parts.group(1)),
                        Integer.parseInt(parts.group(2)),
                        Integer.parseInt(parts.group(3)))
                : null;
    }

    public boolean isBefore(ServerVersion other) {
        return Arrays.compare(new int[] {major, minor, patch}, new int[] {other.major, other.minor, other.patch}) < 0;
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}
