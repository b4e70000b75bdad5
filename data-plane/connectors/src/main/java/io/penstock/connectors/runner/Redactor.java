package io.penstock.connectors.runner;

import io.penstock.connectorapi.ConnectorSecrets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Removes a connector's secrets from error text, which libraries and remote servers may have written. Pure. */
final class Redactor {
    static final int MAX_REASON_CHARACTERS = 500;

    /** Shorter parts of a secret, such as the path segment "v1", would hide ordinary words. */
    private static final int MIN_PART_CHARACTERS = 8;

    private static final int MAX_CAUSES = 5;
    private static final int MAX_FRAMES = 20;
    private static final Pattern NATS_SECRET = Pattern.compile("SU[A-Z2-7]{56}|eyJ[\\w.-]{40,}");

    private final List<String> hidden;

    Redactor(ConnectorSecrets secrets) {
        String path = secrets.url() == null ? null : secrets.url().replaceFirst("^[^/]*//[^/?]*", "");
        Stream<String> whole = Stream.of(
                        secrets.password(),
                        secrets.authorization(),
                        secrets.url(),
                        secrets.signingSecret(),
                        secrets.secondSigningSecret())
                .filter(secret -> secret != null && !secret.isEmpty());
        Stream<String> parts = Stream.of(
                        split(secrets.authorization(), "\\s+"),
                        split(secrets.tlsKey(), "\\s+"),
                        split(secrets.signingSecret(), "_"),
                        split(secrets.secondSigningSecret(), "_"),
                        Stream.ofNullable(path),
                        split(path, "[/?&=]"))
                .flatMap(Function.identity())
                .filter(part -> part.length() >= MIN_PART_CHARACTERS);
        hidden = Stream.concat(whole, parts)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    /** Classes and stack frames, without the exceptions' messages. */
    static String stackTrace(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .map(cause -> cause.getClass().getName()
                        + Arrays.stream(cause.getStackTrace())
                                .limit(MAX_FRAMES)
                                .map(frame -> "\n\tat " + frame)
                                .collect(Collectors.joining()))
                .collect(Collectors.joining("\nCaused by "));
    }

    private String redact(String text) {
        // NUL marks the places, so that a short secret cannot match inside an earlier replacement.
        String result = NATS_SECRET.matcher(text.replace('\0', ' ')).replaceAll("\0");
        for (String secret : hidden) {
            // A gap inside a known word would reveal a short secret, so only whole words match it.
            result = secret.length() < MIN_PART_CHARACTERS
                    ? result.replaceAll("(?<!\\p{Alnum})" + Pattern.quote(secret) + "(?!\\p{Alnum})", "\0")
                    : result.replace(secret, "\0");
        }
        return result.replace("\0", "[secret]");
    }

    /** One bounded line for a status. It is cut after redaction, because half a secret would no longer match. */
    String reason(String text) {
        String line = redact(String.valueOf(text))
                .replaceAll("[\\p{Cc}\\p{Cs}]+", " ")
                .strip();
        return line.codePointCount(0, line.length()) <= MAX_REASON_CHARACTERS
                ? line
                : line.substring(0, line.offsetByCodePoints(0, MAX_REASON_CHARACTERS - 1)) + "…";
    }

    private static Stream<String> split(String text, String separator) {
        return text == null ? Stream.empty() : Arrays.stream(text.split(separator));
    }
}
