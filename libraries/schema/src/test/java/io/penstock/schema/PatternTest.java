package io.penstock.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.schema.format.Budget;
import io.penstock.schema.pattern.BoundedPattern;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PatternTest {
    private static final int SEEDS = Integer.getInteger("penstock.schema.seeds", 500);
    private static final List<String> ATOMS = words("a b 1 - . \\. \\d \\D \\w \\W [ab] [^a] [a-c1] [\\d-] [^\\W_]");
    private static final List<String> RE2_ATOMS = words(
            "a b é 😀 . \\n \\012 \\x61 \\x{1F600} \\pL \\P{L} \\p{^Ll} \\W ] } {x"
                    + " a{01} [\\d-z] [-a] [a-] [+--] [^\\p{Lu}\\d] [à-ü😀] [\\]\\-] [^\\S\\n] [a-cb-d_] \\b \\B \\A \\z ^ $");
    private static final List<String> REPEATS = words("* + ? *? {2} {0} {1,} {2,} {0,2} {1,3}?");

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }

    private static BoundedPattern compile(String source) {
        return new BoundedPattern(source, new Budget(Budget.MAX_COMPILE_STEPS));
    }

    private static String among(List<String> options, Random random) {
        return options.get(random.nextInt(options.size()));
    }

    private static String pattern(Random random, List<String> atoms, boolean looks, int depth) {
        StringBuilder text = new StringBuilder();
        for (int left = random.nextInt(4); left > 0; left--) {
            int kind = random.nextInt(depth == 0 ? 6 : looks ? 12 : 9);
            if (kind < 5) {
                text.append(among(atoms, random));
            } else if (kind == 5) {
                text.append(among(words("| | ^ $"), random));
            } else if (kind < 9) {
                text.append('(')
                        .append(pattern(random, atoms, looks, depth - 1))
                        .append(')');
            } else if (kind < 11) {
                text.append(among(words("(?= (?!"), random))
                        .append(pattern(random, atoms, true, depth - 1))
                        .append(')');
            } else {
                text.append(among(words("(?<= (?<!"), random))
                        .append(among(atoms, random))
                        .append(among(words("a b{1,2} |^ (?=a)"), random))
                        .append(')');
            }
            // The JDK ends a repeat at an empty match, also before its minimum.
            boolean repeats = kind < 9 && kind != 5 && random.nextInt(3) == 0;
            text.append(repeats ? among(looks && kind > 5 ? words("* ? {0,2}") : REPEATS, random) : "");
        }
        return text.toString();
    }

    private static void compare(
            List<String> atoms, boolean looks, List<String> letters, Function<String, Predicate<String>> reference) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 7919L);
            String source = (seed % 2 == 0 ? "^(%s)$" : "%s").formatted(pattern(random, atoms, looks, 2));
            Predicate<String> expected = reference.apply(source);
            BoundedPattern pattern = compile(source);
            for (int i = 0; i < 20; i++) {
                StringBuilder text = new StringBuilder();
                for (int left = random.nextInt(5); left > 0; left--) {
                    text.append(among(letters, random));
                }
                assertThat(pattern.matches(text.toString(), new Budget(Budget.MESSAGE_STEPS)))
                        .as("%s on '%s'", source, text)
                        .isEqualTo(expected.test(text.toString()));
            }
        }
    }

    /** Release 0.3.0 matched with RE2, so stored schemas must keep its verdicts. */
    @Test
    void agreesWithRe2() {
        compare(RE2_ATOMS, false, words("a a a b Z 1 - , _ é 😀 \n \t ] {"), source -> {
            var re2 = com.google.re2j.Pattern.compile(source);
            return text -> re2.matcher(text).find();
        });
    }

    @Test
    void agreesWithTheJdkOnLookaround() {
        compare(
                ATOMS,
                true,
                words("a a b 1 - ."),
                source -> Pattern.compile(source).asPredicate());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            ^(?!\\.)(?!.*\\.\\.)([\\w.+-]*)[\\w+-]@([a-z0-9][a-z0-9-]*\\.)+[a-z]{2,}$ a.b@c.de a..b@c.de
            ^(?=.*[A-Z])(?=.*\\d).{8,}$ Passw0rd Password
            (?<=^a+😀)b aa😀b ca😀b
            ^\\p{Extended_Pictographic}\\P{Emoji}$ 😀a 😀😀
            """)
    void checksLookaroundAndEmoji(String source, String matching, String other) {
        BoundedPattern pattern = compile(source);
        assertThat(pattern.matches(matching, new Budget(1_000))).isTrue();
        assertThat(pattern.matches(other, new Budget(1_000))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ^\\S$ | a | '\u00a0'
            ^[^]$ | a | ab
            ^a[]?$ | a | a]
            ^[[]$ | [ | a
            ^a\\cIb$ | a\tb | acIb
            ^\\u{1F600}$ | 😀 | u
            """)
    void readsJavaScriptsSyntax(String source, String matching, String other) {
        assertThat(compile(source).matches(matching, new Budget(1_000))).isTrue();
        assertThat(compile(source).matches(other, new Budget(1_000))).isFalse();
    }

    @Test
    void theFirstMatchBuildsTheAutomatonAndPaysWithATurnButNoSteps() {
        BoundedPattern pattern = compile("a{1000}b{1000}c{1000}d{995}");
        AtomicInteger pauses = new AtomicInteger();
        Budget first = Budget.forMessage(0, pauses::incrementAndGet);
        Budget second = Budget.forMessage(0, pauses::incrementAndGet);
        assertThat(pattern.matches("a", first)).isFalse();
        assertThat(pattern.matches("a", second)).isFalse();
        assertThat(pauses).hasValue(1);
        assertThat(first.used()).isEqualTo(second.used());
    }

    @Test
    void takesLinearStepsWithoutLookaroundAndEndsWithItsBudgetOtherwise() {
        String text = "a".repeat(10_000) + "!";
        assertThat(compile("^(a+)+$").matches(text, new Budget(text.length()))).isFalse();
        assertThat(compile("[(?=]\\(?=").matches("=(=", new Budget(1_000))).isTrue();
        BoundedPattern nested = compile("(?=.*(?=.*(?=.*b)))");
        assertThatThrownBy(() -> nested.matches(text, new Budget(Budget.MESSAGE_STEPS)))
                .isInstanceOf(Budget.Exhausted.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            \\p{Letter} é 1
            \\P{Letter} 1 é
            [^\\p{gc=Lu}\\p{digit}] é É
            \\p{General_Category=Cased_Letter} é 中
            \\p{Script=Greek} π p
            \\p{sc=Hani} 中 π
            \\p{ASCII} e é
            \\p{ID_Start}\\p{IDC} é1 1é
            \\P{ID_Continue} - _
            [\\p{AHex}\\p{Alpha}\\p{Bidi_M}\\p{Cased}\\p{Hex}\\p{Ideo}\\p{Join_C}\\p{Lower}\\p{NChar}\\p{Upper}] ( !
            [\\p{space}\\p{EComp}\\p{EMod}\\p{EBase}\\p{EPres}\\p{ExtPict}\\p{RI}\\P{Assigned}] 😀 !
            """)
    void knowsTheUnicodePropertiesOfEcmaScript(String source, String matching, String other) {
        BoundedPattern pattern = compile(source);
        assertThat(pattern.matches(matching, new Budget(1_000))).isTrue();
        assertThat(pattern.matches(other, new Budget(1_000))).isFalse();
    }

    @Test
    void leavesOtherPropertyNamesToRe2() {
        assertThat(compile("\\p{Lu}\\p{Greek}\\\\p{Letter}").matches("Aπ\\p{Letter}", new Budget(1_000)))
                .isTrue();
        assertThatThrownBy(() -> compile("\\p{Script=Elvish}")).hasMessageContaining("Elvish");
    }

    @ParameterizedTest
    @CsvSource({"\\p{scx=Hira}", "[a\\P{Script_Extensions=Hira}]"})
    void refusesScriptExtensionsByName(String source) {
        assertThatThrownBy(() -> compile(source)).hasMessageContaining("Script_Extensions; use Script=Hira");
    }
}
