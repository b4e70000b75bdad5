package io.penstock.schema;

/** Bounds tenants' text before it goes into an error. */
final class Texts {
    private Texts() {}

    static String oneLine(String text, int maxChars) {
        StringBuilder line = new StringBuilder();
        String.valueOf(text).codePoints().limit(maxChars).forEach(point -> {
            boolean unprintable = Character.isISOControl(point) || Character.getType(point) == Character.SURROGATE;
            line.appendCodePoint(unprintable ? ' ' : point);
        });
        return line.length() < String.valueOf(text).length() ? line + "..." : line.toString();
    }
}
