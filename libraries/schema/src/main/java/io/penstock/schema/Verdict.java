package io.penstock.schema;

/** The result of checking one message. */
public sealed interface Verdict {
    Verdict VALID = new Valid();

    record Valid() implements Verdict {}

    enum Cause {
        VIOLATION,
        UNKNOWN_ID,
        TOO_COSTLY
    }

    /**
     * Why a message does not pass. It can hold the message's keys, but none of its values.
     *
     * @param version 0 if the message named no known version
     * @param path such as {@code $.items[2].price}
     */
    record Invalid(Cause cause, String schema, int version, String path, String rule) implements Verdict {
        private static final int MAX_TEXT_CHARS = 256;

        public Invalid {
            path = Texts.oneLine(path, MAX_TEXT_CHARS);
            rule = Texts.oneLine(rule, MAX_TEXT_CHARS);
        }

        /** The text of the error that the publisher receives. */
        public String description() {
            String name = version == 0 ? schema : schema + " v" + version;
            return switch (cause) {
                case VIOLATION -> "schema violation: " + name + " at " + path + ": " + rule;
                case UNKNOWN_ID -> "unknown schema id: " + name + ": " + rule;
                case TOO_COSTLY -> "schema check too costly: " + name + ": " + rule;
            };
        }
    }
}
