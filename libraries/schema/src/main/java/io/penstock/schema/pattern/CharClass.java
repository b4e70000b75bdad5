package io.penstock.schema.pattern;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A set of code points, read from a class or an escape in RE2's syntax. Thread-safe. */
final class CharClass {
    /** The Unicode properties that ECMAScript has and RE2 lacks. */
    static final Map<String, IntPredicate> EMOJI_PROPERTIES = Map.of(
            "Emoji", Character::isEmoji,
            "Emoji_Component", Character::isEmojiComponent,
            "Emoji_Modifier", Character::isEmojiModifier,
            "Emoji_Modifier_Base", Character::isEmojiModifierBase,
            "Emoji_Presentation", Character::isEmojiPresentation,
            "Extended_Pictographic", Character::isExtendedPictographic,
            "Regional_Indicator", point -> point >= 0x1F1E6 && point <= 0x1F1FF);

    private static final int ASCII = 128;
    private static final int PROPERTY_VISITS = 24;
    private static final IntPredicate[] NO_PROPERTIES = {};
    private static final int LAST = Character.MAX_CODE_POINT;
    private static final Pattern ESCAPE =
            Pattern.compile("(?s)\\\\(?:[pPx]\\{[^}]*+}|[pP].|x\\p{XDigit}{2}|0[0-7]{0,2}|.)");
    private static final Map<String, int[]> SHORTHANDS = Map.of(
            "\\d", new int[] {'0', '9'},
            "\\D", new int[] {0, '0' - 1, '9' + 1, LAST},
            "\\w", new int[] {'0', '9', 'A', 'Z', '_', '_', 'a', 'z'},
            "\\W", new int[] {0, '0' - 1, '9' + 1, 'A' - 1, 'Z' + 1, '_' - 1, '`', '`', 'z' + 1, LAST},
            "\\s", new int[] {'\t', '\n', '\f', '\r', ' ', ' '},
            "\\S", new int[] {0, '\t' - 1, 0x0B, 0x0B, '\r' + 1, ' ' - 1, ' ' + 1, LAST});

    /** Holds only valid escapes in one spelling, so the Unicode tables bound its size. */
    private static final Map<String, IntPredicate> PROPERTIES = new ConcurrentHashMap<>();

    private final boolean negated;

    /** Sorted: the first code point of each range, and the one after its last. */
    private final int[] edges;

    private final IntPredicate[] properties;

    CharClass(int point) {
        negated = false;
        edges = new int[] {point, point + 1};
        properties = NO_PROPERTIES;
    }

    /** The text must be valid in RE2, apart from {@link #EMOJI_PROPERTIES} and {@link UnicodeProperties}. */
    CharClass(String text) {
        negated = text.startsWith("[^");
        String members = text.startsWith("[") ? text.substring(negated ? 2 : 1, text.length() - 1) : text;
        List<String> parts = parts(members);
        List<int[]> ranges = new ArrayList<>();
        List<IntPredicate> named = new ArrayList<>();
        int at = 0;
        while (at < parts.size()) {
            String part = parts.get(at++);
            int[] shorthand = SHORTHANDS.get(part);
            if (shorthand != null) {
                for (int i = 0; i < shorthand.length; i += 2) {
                    ranges.add(new int[] {shorthand[i], shorthand[i + 1]});
                }
            } else if (part.startsWith("\\p") || part.startsWith("\\P")) {
                named.add(named(part));
            } else if (at + 1 < parts.size() && parts.get(at).equals("-")) {
                ranges.add(new int[] {codePoint(part), codePoint(parts.get(at + 1))});
                at += 2;
            } else {
                ranges.add(new int[] {codePoint(part), codePoint(part)});
            }
        }
        edges = merged(ranges);
        properties = named.toArray(NO_PROPERTIES);
    }

    private static List<String> parts(String members) {
        List<String> parts = new ArrayList<>();
        for (int at = 0; at < members.length(); at += parts.getLast().length()) {
            Matcher escape = members.charAt(at) == '\\' ? ESCAPE.matcher(members) : null;
            parts.add(escape != null && escape.find(at) ? escape.group() : Character.toString(members.codePointAt(at)));
        }
        return parts;
    }

    private static int codePoint(String part) {
        if (part.charAt(0) != '\\') {
            return part.codePointAt(0);
        }
        return switch (part.charAt(1)) {
            case 'x' -> Integer.parseInt(part.substring(2).replace("{", "").replace("}", ""), 16);
            case '0' -> Integer.parseInt(part.substring(1), 8);
            case 'a' -> 0x07;
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0B;
            default -> part.codePointAt(1);
        };
    }

    private static IntPredicate named(String escape) {
        String jdkClass = UnicodeProperties.jdkClass(escape.substring(2).replaceAll("[{}]", ""));
        if (jdkClass == null) {
            return PROPERTIES.computeIfAbsent(escape, CharClass::property);
        }
        return PROPERTIES.computeIfAbsent(
                (escape.charAt(1) == 'P' ? "[^" : "[") + jdkClass + "]",
                text -> withAsciiTable(Pattern.compile(text).asMatchPredicate()));
    }

    private static IntPredicate property(String escape) {
        IntPredicate emoji = EMOJI_PROPERTIES.get(escape.substring(2).replaceAll("[{}]", ""));
        if (emoji != null) {
            return escape.charAt(1) == 'P' ? emoji.negate() : emoji;
        }
        return withAsciiTable(com.google.re2j.Pattern.compile(escape)::matches);
    }

    private static IntPredicate withAsciiTable(Predicate<String> pattern) {
        boolean[] ascii = new boolean[ASCII];
        for (int point = 0; point < ASCII; point++) {
            ascii[point] = pattern.test(Character.toString(point));
        }
        return point -> point < ASCII ? ascii[point] : pattern.test(Character.toString(point));
    }

    private static int[] merged(List<int[]> ranges) {
        ranges.sort(Comparator.comparingInt(range -> range[0]));
        int[] merged = new int[2 * ranges.size()];
        int count = 0;
        for (int[] range : ranges) {
            if (count > 0 && range[0] <= merged[count - 1]) {
                merged[count - 1] = Math.max(merged[count - 1], range[1] + 1);
            } else {
                merged[count++] = range[0];
                merged[count++] = range[1] + 1;
            }
        }
        return Arrays.copyOf(merged, count);
    }

    boolean contains(int point) {
        int found = Arrays.binarySearch(edges, point);
        boolean member = (found < 0 ? -found - 1 : found + 1) % 2 == 1;
        for (int i = 0; i < properties.length && !member; i++) {
            member = properties[i].test(point);
        }
        return member != negated;
    }

    /** Returns the cost of {@link #contains}, in visits of a state. */
    int visits(int point) {
        return 1 + properties.length * (point < ASCII ? 1 : PROPERTY_VISITS);
    }
}
