package io.penstock.schema.prototext;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces custom options with one that Wire can parse. Normalising drops them anyway, and Wire refuses much of what
 * protoc and buf allow in them, such as an extension inside an option's name.
 */
final class CustomOptions {
    static final String STRING = "\"(?:[^\"\\\\\n]++|\\\\.)*+\"?|'(?:[^'\\\\\n]++|\\\\.)*+'?";

    private static final String EXTENSION = "\\([\\w.\\s]++\\)";
    private static final Pattern STRING_OR_OPTION = Pattern.compile(STRING + "|(?:\\boption|[\\[,])\\s*+(?<name>"
            + EXTENSION + "(?:\\s*+\\.\\s*+(?:" + EXTENSION + "|\\w++))*+)\\s*+=\\s*+"
            + "(?:(?<message>\\{)|[-+]?[\\w.]++(?:[-+]\\d++)?|(?:(?:" + STRING + ")\\s*+)++)");
    private static final Pattern STRING_OR_BRACE = Pattern.compile(STRING + "|[{}]");

    private CustomOptions() {}

    /** The text has no comments. Its line breaks are kept. */
    static String simplified(String text) {
        StringBuilder out = new StringBuilder();
        Matcher found = STRING_OR_OPTION.matcher(text);
        int copied = 0;
        int from = 0;
        while (found.find(from)) {
            from = found.group("message") == null ? found.end() : endOfMessage(text, found.end());
            if (from < 0) {
                break;
            }
            if (found.group("name") != null) {
                out.append(text, copied, found.start("name"))
                        .append("(custom) = 0")
                        .append(text.substring(found.start("name"), from).replaceAll("[^\n]+", ""));
                copied = from;
            }
        }
        return out.append(text, copied, text.length()).toString();
    }

    /** Returns the position after the brace that closes an open one, or -1. */
    private static int endOfMessage(String text, int from) {
        int depth = 1;
        for (Matcher found = STRING_OR_BRACE.matcher(text).region(from, text.length()); found.find(); ) {
            if (found.group().equals("{")) {
                depth++;
            } else if (found.group().equals("}") && --depth == 0) {
                return found.end();
            }
        }
        return -1;
    }
}
