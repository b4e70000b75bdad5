package io.penstock.schema.pattern;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** ECMAScript's Unicode properties that RE2 lacks, or knows by another name. */
final class UnicodeProperties {
    private static final Map<String, String> CATEGORIES = aliases("""
            C=Other Cc=Control=cntrl Cf=Format Cn=Unassigned Co=Private_Use Cs=Surrogate L=Letter LC=Cased_Letter
            Ll=Lowercase_Letter Lm=Modifier_Letter Lo=Other_Letter Lt=Titlecase_Letter Lu=Uppercase_Letter
            M=Mark=Combining_Mark Mc=Spacing_Mark Me=Enclosing_Mark Mn=Nonspacing_Mark N=Number Nd=Decimal_Number=digit
            Nl=Letter_Number No=Other_Number P=Punctuation=punct Pc=Connector_Punctuation Pd=Dash_Punctuation
            Pe=Close_Punctuation Pf=Final_Punctuation Pi=Initial_Punctuation Po=Other_Punctuation Ps=Open_Punctuation
            S=Symbol Sc=Currency_Symbol Sk=Modifier_Symbol Sm=Math_Symbol So=Other_Symbol Z=Separator Zl=Line_Separator
            Zp=Paragraph_Separator Zs=Space_Separator
            """);

    /** Each begins with its class in the JDK's syntax. */
    private static final Map<String, String> BINARY = aliases("""
            \\p{ASCII}=ASCII \\p{XDigit}=ASCII_Hex_Digit=AHex \\p{IsAlphabetic}=Alphabetic=Alpha \\P{Cn}=Assigned
            \\p{javaMirrored}=Bidi_Mirrored=Bidi_M [\\p{IsLowercase}\\p{IsUppercase}\\p{Lt}]=Cased
            [\\p{XDigit}\\x{FF10}-\\x{FF19}\\x{FF21}-\\x{FF26}\\x{FF41}-\\x{FF46}]=Hex_Digit=Hex
            [\\p{javaUnicodeIdentifierStart}&&[^\\x{2E2F}]]=ID_Start=IDS
            [\\p{IsJoin_Control}[\\p{javaUnicodeIdentifierPart}&&[^\\x{2E2F}\\p{javaIdentifierIgnorable}]]]=ID_Continue=IDC
            \\p{IsIdeographic}=Ideographic=Ideo \\p{IsJoin_Control}=Join_Control=Join_C \\p{IsLowercase}=Lowercase=Lower
            \\p{IsNoncharacter_Code_Point}=Noncharacter_Code_Point=NChar \\p{IsUppercase}=Uppercase=Upper
            \\p{IsWhite_Space}=White_Space=space \\p{IsEmoji_Component}=EComp \\p{IsEmoji_Modifier}=EMod
            \\p{IsEmoji_Modifier_Base}=EBase \\p{IsEmoji_Presentation}=EPres \\p{IsExtended_Pictographic}=ExtPict
            [\\x{1F1E6}-\\x{1F1FF}]=RI
            """);

    private UnicodeProperties() {}

    private static Map<String, String> aliases(String table) {
        Map<String, String> all = new HashMap<>();
        table.lines().flatMap(Pattern.compile(" ")::splitAsStream).forEach(row -> {
            String[] names = row.split("=", -1);
            for (String name : names) {
                all.put(name, names[0]);
            }
        });
        return Map.copyOf(all);
    }

    /** The class in the JDK's syntax for the text within {@code \p{…}}; null for RE2's own names and unknown ones. */
    static String jdkClass(String name) {
        int equals = name.indexOf('=');
        String value = name.substring(equals + 1);
        String category = CATEGORIES.get(value);
        return switch (name.substring(0, equals + 1)) {
            case "Script=", "sc=" -> script(value);
            // Neither the JDK nor RE2 has this table.
            case "Script_Extensions=", "scx=" ->
                throw new IllegalArgumentException("a pattern cannot have Script_Extensions; use Script=" + value
                        + " and list the shared characters");
            case "General_Category=", "gc=" -> category == null ? null : "\\p{" + category + "}";
            case "" -> {
                boolean inRe2 = value.equals(category) && !value.equals("LC") && !value.equals("Cn");
                yield category == null || inRe2 ? BINARY.get(value) : "\\p{" + category + "}";
            }
            default -> null;
        };
    }

    private static String script(String name) {
        try {
            return "\\p{sc=" + Character.UnicodeScript.forName(name).name() + "}";
        } catch (IllegalArgumentException unknown) {
            return null;
        }
    }
}
