package io.penstock.accountservice.store;

/** Makes text that a NATS client chose safe to store. Pure. */
public final class ClientText {
    private static final int REPLACEMENT = 0xfffd;

    private ClientText() {}

    /** At most `most` characters, with U+FFFD for NUL and half of a surrogate pair: PostgreSQL stores neither. */
    public static String of(String text, int most) {
        return text.codePoints()
                .limit(most)
                .map(c -> c == 0 || Character.getType(c) == Character.SURROGATE ? REPLACEMENT : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
