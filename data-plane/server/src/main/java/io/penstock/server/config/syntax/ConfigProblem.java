package io.penstock.server.config.syntax;

import java.util.HexFormat;

/**
 * Something wrong in a configuration.
 *
 * @param position where, or null when it is about the configuration as a whole
 */
public record ConfigProblem(Position position, String message) {
    public ConfigProblem {
        message = visible(message);
    }

    /** A mistake in the syntax, in the words of nats-server, with the place behind them. */
    static ConfigProblem syntax(Position position, String message) {
        return new ConfigProblem(
                null, "Parse error on line " + position.line() + ": '" + message + "' (" + position + ")");
    }

    /** Escapes what a terminal would not show, such as a byte order mark or a non-breaking space. */
    private static String visible(String text) {
        StringBuilder shown = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean hidden = Character.getType(c) == Character.FORMAT
                    || (Character.isSpaceChar(c) && c != ' ')
                    || (Character.isISOControl(c) && c != '\n' && c != '\t');
            shown.append(hidden ? "\\u" + HexFormat.of().toHexDigits(c) : String.valueOf(c));
        }
        return shown.toString();
    }

    /** The line shown to the user. */
    @Override
    public String toString() {
        return position == null ? message : position + ": " + message;
    }
}
