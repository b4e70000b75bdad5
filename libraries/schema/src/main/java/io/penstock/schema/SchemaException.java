package io.penstock.schema;

/** A schema or bundle cannot be used. The message is written for its author and includes the line, if known. */
public final class SchemaException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MAX_MESSAGE_CHARS = 600;

    public enum Kind {
        INVALID,
        TOO_LARGE
    }

    private final Kind kind;
    private final int line;

    private SchemaException(Kind kind, int line, String reason) {
        super((line > 0 ? "line " + line + ": " : "") + Texts.oneLine(reason, MAX_MESSAGE_CHARS));
        this.kind = kind;
        this.line = Math.max(line, 0);
    }

    public static SchemaException invalid(String reason) {
        return invalid(0, reason);
    }

    public static SchemaException invalid(int line, String reason) {
        return new SchemaException(Kind.INVALID, line, reason);
    }

    public static SchemaException tooLarge(String reason) {
        return new SchemaException(Kind.TOO_LARGE, 0, reason);
    }

    public Kind kind() {
        return kind;
    }

    /** Counts from 1; 0 if the line is unknown. */
    public int line() {
        return line;
    }
}
