package io.penstock.broker.callout;

import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.Identity;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A connection that waits for a callout.
 *
 * @param sentinel the verified user JWT that led to the callout in operator mode, else {@link Identity#ANONYMOUS}
 */
public record Login(ConnectRequest request, ConnectionInfo connection, Identity sentinel) {
    private static final String REDACTED = "[REDACTED]";

    /** A shorter secret is hidden only as a whole word, since it also occurs inside ordinary words. */
    private static final int DISTINCT_SECRET_CHARS = 8;

    /** The size of the texts that the client chose. */
    public static long bytesOf(ConnectRequest request) {
        return Stream.of(
                        request.jwt(),
                        request.nkey(),
                        request.signature(),
                        request.token(),
                        request.user(),
                        request.password(),
                        request.name(),
                        request.language(),
                        request.version(),
                        request.proxySignature())
                .filter(Objects::nonNull)
                .mapToLong(String::length)
                .sum();
    }

    /** The name that the client gave for itself, without secrets; empty when it gave none. */
    public String user() {
        if (request.nkey() != null) {
            return request.nkey();
        }
        if (request.user() != null) {
            return request.user();
        }
        if (sentinel.nkey() != null) {
            return sentinel.nkey();
        }
        return request.token() == null ? "" : REDACTED;
    }

    /** The beginning of a service's text, without the client's token and password. */
    String redact(String text) {
        boolean tokenAsUser = request.userMayBeSecret(connection.type());
        List<String> secrets = Stream.of(request.token(), request.password(), tokenAsUser ? request.user() : null)
                .filter(secret -> secret != null && !secret.isBlank())
                .map(String::strip)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        StringBuilder shown = new StringBuilder();
        int at = 0;
        while (at < text.length() && shown.length() < Callouts.MAX_REASON_LENGTH) {
            int hidden = secretLength(text, at, secrets);
            if (hidden == 0) {
                shown.append(text.charAt(at++));
            } else {
                shown.append(REDACTED);
                at += hidden;
            }
        }
        return shown.toString();
    }

    private static int secretLength(String text, int at, List<String> secrets) {
        for (String secret : secrets) {
            if (text.startsWith(secret, at)
                    && (secret.length() >= DISTINCT_SECRET_CHARS
                            || (!isInWord(text, at - 1) && !isInWord(text, at + secret.length())))) {
                return secret.length();
            }
        }
        return 0;
    }

    private static boolean isInWord(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index));
    }
}
