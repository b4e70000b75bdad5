package io.penstock.schema.format;

/** A payload breaks a rule. The path is built while the stack unwinds, so valid messages do not pay for it. */
public final class Mismatch extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_NAME_CHARS = 100;

    private String path = "";

    public Mismatch(String rule) {
        super(rule, null, false, false);
    }

    public Mismatch inField(String name) {
        path = child("", name) + path;
        return this;
    }

    public Mismatch inItem(long index) {
        path = "[" + index + "]" + path;
        return this;
    }

    public String path() {
        return "$" + path;
    }

    public static String child(String path, String name) {
        return path + "." + (name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) + "..." : name);
    }
}
