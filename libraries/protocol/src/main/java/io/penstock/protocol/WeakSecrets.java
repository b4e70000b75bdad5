package io.penstock.protocol;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Recognises passwords and tokens that were typed for a trial. Nodes and services refuse them in production mode. */
public final class WeakSecrets {
    private static final int LEAST_LENGTH = 16;
    private static final int LEAST_DISTINCT = 6;

    /** Each is long enough not to occur in a random value by chance. */
    private static final List<String> WORDS = List.of(
            "password",
            "passw0rd",
            "secret",
            "changeme",
            "changeit",
            "replaceme",
            "placeholder",
            "example",
            "default",
            "testonly",
            "notset",
            "insecure",
            "penstock",
            "postgres",
            "keycloak",
            "12345678",
            "abcdefgh",
            "qwerty");

    private WeakSecrets() {}

    /** What is wrong with the value, as the rest of a sentence that begins with its name. It never quotes the value. */
    public static Optional<String> fault(String value) {
        String remedy = "; make one with: openssl rand -hex 24";
        if (value.length() < LEAST_LENGTH) {
            return Optional.of("has fewer than " + LEAST_LENGTH + " characters" + remedy);
        }
        String letters = value.toLowerCase(Locale.ROOT).replaceAll("[-_. ]", "");
        if (WORDS.stream().anyMatch(letters::contains)) {
            return Optional.of("contains a well-known word or sequence" + remedy);
        }
        boolean repeats = (value + value).indexOf(value, 1) < value.length();
        return repeats || value.chars().distinct().count() < LEAST_DISTINCT
                ? Optional.of("repeats a few characters" + remedy)
                : Optional.empty();
    }
}
