package io.penstock.controlplane.streams.message;

import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.ast.CelExpr.ExprKind.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Derives texts of which every match contains one, so that the broker can skip the other messages. Pure. */
final class RequiredTexts {
    /** With the texts for other spellings, this stays within what a scan takes. */
    private static final int MAX_CHARACTERS = 40;

    /** Characters that JSON writes as they are, or as a Unicode escape. */
    private static final Pattern PLAIN = Pattern.compile("[ !#-.0-\\[\\]-~]+");

    /** Characters that JSON may also write as a backslash and one more character. */
    private static final Pattern SHORT_ESCAPED = Pattern.compile("[\"/\\\\\\p{Cntrl}]");

    private static final Set<String> SEARCHES = Set.of("contains", "startsWith", "endsWith");
    private static final Set<String> TEXTUAL = Set.of("json", "text", "subject", "headers");

    private RequiredTexts() {}

    /** For a plain search: its longest part in which only ASCII letters have a case, and how an escape in it would begin. */
    static List<String> of(String text) {
        StringBuilder marked = new StringBuilder();
        text.codePoints().forEach(c -> marked.appendCodePoint(c < 0x80 || isCaseless(c) ? c : 0));
        String longest = "";
        for (String part : marked.toString().split("\0", -1)) {
            longest = part.length() > longest.length() ? part : longest;
        }
        boolean ascii = longest.chars().allMatch(c -> c < 0x80);
        int characters = Math.min(longest.codePointCount(0, longest.length()), ascii ? MAX_CHARACTERS : 15);
        String part = longest.substring(0, longest.offsetByCodePoints(0, characters));
        if (part.isEmpty()) {
            return List.of();
        }
        if (SHORT_ESCAPED.matcher(part).find()) {
            return List.of(part, "\\");
        }
        return List.of(part, ascii ? "\\u00" : "\\u");
    }

    private static boolean isCaseless(int c) {
        return c != 0xfffd
                && Character.toLowerCase(c) == c
                && Character.toUpperCase(c) == c
                && !Character.isLowerCase(c)
                && Character.getType(c) != Character.NON_SPACING_MARK;
    }

    /** For an expression: from a comparison with a constant that must hold for the whole to be true. */
    static List<String> of(CelExpr expression) {
        if (expression.getKind() != Kind.CALL) {
            return List.of();
        }
        CelExpr.CelCall call = expression.call();
        List<CelExpr> arguments = call.args();
        return switch (call.function()) {
            case "_&&_" ->
                arguments.stream()
                        .map(RequiredTexts::of)
                        .filter(texts -> !texts.isEmpty())
                        .max(Comparator.comparingInt(texts -> texts.getFirst().length()))
                        .orElse(List.of());
            case "_==_" ->
                arguments.getFirst().getKind() == Kind.CONSTANT
                        ? compared(arguments.getLast(), arguments.getFirst())
                        : compared(arguments.getFirst(), arguments.getLast());
            default ->
                SEARCHES.contains(call.function()) && call.target().isPresent()
                        ? compared(call.target().get(), arguments.getFirst())
                        : List.of();
        };
    }

    private static List<String> compared(CelExpr part, CelExpr value) {
        if (!isPartOfMessage(part) || value.getKind() != Kind.CONSTANT) {
            return List.of();
        }
        CelConstant constant = value.constant();
        return switch (constant.getKind()) {
            case STRING_VALUE -> ofString(constant.stringValue());
            case INT64_VALUE -> ofInteger(constant.int64Value());
            default -> List.of();
        };
    }

    private static List<String> ofString(String value) {
        return PLAIN.matcher(value)
                .results()
                .map(MatchResult::group)
                .max(Comparator.comparingInt(String::length))
                .map(part -> List.of(part.substring(0, Math.min(part.length(), MAX_CHARACTERS)), "\\u"))
                .orElse(List.of());
    }

    /** JSON may also write the number with an exponent. */
    private static List<String> ofInteger(long value) {
        List<String> texts = new ArrayList<>(List.of(Long.toString(value)));
        for (int digit = 0; digit <= 9; digit++) {
            texts.add(digit + "e");
        }
        return texts;
    }

    private static boolean isPartOfMessage(CelExpr node) {
        return switch (node.getKind()) {
            case IDENT -> TEXTUAL.contains(node.ident().name());
            case SELECT ->
                !node.select().testOnly() && isPartOfMessage(node.select().operand());
            case CALL ->
                "_[_]".equals(node.call().function())
                        && isPartOfMessage(node.call().args().getFirst());
            default -> false;
        };
    }
}
