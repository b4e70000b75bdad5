package io.penstock.schema;

/** A reason why a reader's schema cannot read what a writer's schema allows. */
public record Incompatibility(String path, String reason) {
    private static final int MAX_TEXT_CHARS = 500;

    public Incompatibility {
        path = Texts.oneLine(path, MAX_TEXT_CHARS);
        reason = Texts.oneLine(reason, MAX_TEXT_CHARS);
    }
}
