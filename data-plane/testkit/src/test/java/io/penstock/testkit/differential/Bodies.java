package io.penstock.testkit.differential;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes JSON requests, mostly as clients do and sometimes nearly so. */
final class Bodies {
    /**
     * A field of a request.
     *
     * @param chance in percent that a request has it
     * @param usual values as JSON with apostrophes for quotes, separated by spaces
     * @param odd the same for values at or beyond an edge
     */
    record Field(String name, int chance, String usual, String odd) {}

    /** Odd values of any whole number. None of them is a short duration. */
    static final String NUMBER = "0 -0 -1 -2 '1' 1.0 1e2 01 +1 null true [] 99999999999999999999";

    /** Odd values of a 64-bit number that is signed. */
    static final String LONG = NUMBER + " 9223372036854775807 9223372036854775808";

    /** Odd values of a sequence that the server does not show again. */
    static final String SEQUENCE = NUMBER + " 99 9223372036854775808 18446744073709551615 18446744073709551616";

    static final String FLAG = "false null 1 'true'";
    static final String WORD = "'' 'other' 'All' null 0";
    static final String HOUR = "3600000000000";
    static final String HOURS = HOUR + " 7200000000000";

    /** Times long before and long after any test. */
    static final String TIME = "'2001-01-01T00:00:00Z' '2101-01-01T00:00:00.5+01:00'";

    static final String ODD_TIME =
            "null 0 '' '2101-01-01' '2101-01-01T00:00Z' '2101-01-01t00:00:00z' '2101-02-30T00:00:00Z'"
                    + " '2101-01-01T00:00:00.0123456789Z'";

    private final Dice dice;

    Bodies(Dice dice) {
        this.dice = dice;
    }

    /** Values for some of the fields, at most one of them odd. */
    Map<String, String> choose(List<Field> fields) {
        Map<String, String> chosen = new LinkedHashMap<>();
        for (Field field : fields) {
            if (dice.percent(field.chance())) {
                chosen.put(field.name(), pick(field.usual()));
            }
        }
        if (dice.percent(20)) {
            Field field = dice.of(fields);
            chosen.put(field.name(), pick(field.odd()));
        }
        return chosen;
    }

    /** Another value for one field. */
    void change(Map<String, String> chosen, List<Field> fields) {
        Field field = dice.of(fields);
        if (chosen.containsKey(field.name()) && dice.percent(30)) {
            chosen.remove(field.name());
        } else {
            chosen.put(field.name(), pick(dice.percent(15) ? field.odd() : field.usual()));
        }
    }

    /** One of the values of a {@link Field}. */
    String pick(String values) {
        return dice.of(values.split(" ", -1)).replace('\'', '"');
    }

    /** An object with these fields; now and then a name is in another case, repeated or unknown. */
    String object(Map<String, String> fields) {
        List<String> members = new ArrayList<>();
        fields.forEach((name, value) -> {
            String written = dice.percent(4) ? name.toUpperCase(Locale.ROOT) : name;
            members.add('"' + written + (dice.percent(2) ? "\" :\t" : "\":") + value);
        });
        if (!members.isEmpty() && dice.percent(3)) {
            members.add(dice.of(members));
        }
        if (dice.percent(2)) {
            members.add("\"unknown\":{\"a\":[1]}");
        }
        return "{" + String.join(",", members) + "}";
    }

    /** A whole request; now and then something stands around it or is missing. */
    String request(Map<String, String> fields) {
        String json = object(fields);
        if (!dice.percent(6)) {
            return json;
        }
        return dice.of(
                " " + json + "\r\n",
                json + "x",
                json + "{}",
                json.substring(0, json.length() - 1),
                "[" + json + "]",
                "\u00ef\u00bb\u00bf" + json,
                "null",
                " ",
                "{ }",
                "");
    }

    String request(List<Field> fields) {
        return request(choose(fields));
    }
}
