package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The plain text and the expression of one call; a message must match both. Notes where the expression failed. Not thread-safe. */
final class MessageFilter implements Browser.Filter {
    static final int MAX_TEXT_CHARACTERS = 256;
    private static final int MAX_REASON_CHARACTERS = 300;

    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|([\"\\\\/bfnrt]))");

    /** Envelopes often carry JSON as a string, which escapes it twice. */
    private static final int MAX_ESCAPINGS = 2;

    /** In lower case; empty for any. */
    private final String text;

    /** Null for any. */
    private final Expression expression;

    private final List<String> texts;
    private final Decoder decoder;
    private long failures;
    private String firstFailure;

    /** From the query parameters, which may be null. */
    MessageFilter(String text, String expression) {
        this(text, expression, Decoder.NONE);
    }

    MessageFilter(String text, String expression, Decoder decoder) {
        this.decoder = decoder;
        String wanted = text == null ? "" : text.strip();
        if (wanted.length() > MAX_TEXT_CHARACTERS) {
            throw ProblemException.invalidQuery("text", "at most " + MAX_TEXT_CHARACTERS + " characters");
        }
        this.text = wanted.toLowerCase(Locale.ROOT);
        this.expression = expression == null || expression.isBlank() ? null : Expression.compile(expression);
        List<String> ofText = RequiredTexts.of(wanted);
        this.texts = ofText.isEmpty() && this.expression != null ? this.expression.texts() : ofText;
    }

    @Override
    public List<String> texts() {
        return decoder.widen(texts);
    }

    Decoder decoder() {
        return decoder;
    }

    @Override
    public boolean isEmpty() {
        return text.isEmpty() && expression == null;
    }

    @Override
    public boolean test(RawMessage message) {
        Messages.DecodedPayload decoded = isEmpty() ? null : decoder.decode(message);
        String json = decoded == null ? null : decoded.json();
        boolean hasText = text.isEmpty()
                || (json != null && hasText(json))
                || hasText(new String(message.payload(), StandardCharsets.UTF_8))
                || hasText(headerLines(message))
                || hasText(message.subject());
        if (!hasText || expression == null) {
            return hasText;
        }
        return switch (expression.evaluate(message, decoded)) {
            case Expression.Outcome.Decided(boolean matches) -> matches;
            case Expression.Outcome.Failed(String reason) -> {
                if (failures++ == 0) {
                    String where = message.seq() == 0 ? message.subject() : "Message " + message.seq();
                    firstFailure = where + ": " + reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARACTERS));
                }
                yield false;
            }
        };
    }

    /** Without the version line, which every header block has. */
    private static String headerLines(RawMessage message) {
        String block = new String(message.headers(), StandardCharsets.UTF_8);
        return block.substring(block.indexOf('\n') + 1);
    }

    private boolean hasText(String part) {
        String spelling = part;
        for (int undone = 0; !spelling.toLowerCase(Locale.ROOT).contains(text); undone++) {
            if (undone == MAX_ESCAPINGS || spelling.indexOf('\\') < 0) {
                return false;
            }
            spelling = JSON_ESCAPE.matcher(spelling).replaceAll(found -> Matcher.quoteReplacement(unescape(found)));
        }
        return true;
    }

    private static String unescape(MatchResult escape) {
        if (escape.group(1) != null) {
            return Character.toString(Integer.parseInt(escape.group(1), 16));
        }
        return "/".equals(escape.group(2)) ? "/" : escape.group().translateEscapes();
    }

    /** How often the expression gave neither true nor false. */
    long failures() {
        return failures;
    }

    /** Null without one. */
    String firstFailure() {
        return firstFailure;
    }
}
