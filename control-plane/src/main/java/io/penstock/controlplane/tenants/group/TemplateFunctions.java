package io.penstock.controlplane.tenants.group;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The functions that the broker fills in for each user. It refuses all users of a template that has any other. */
final class TemplateFunctions {
    static final String RULE =
            "unknown or malformed function; the functions are {{name()}}, {{subject()}}, {{tag(KEY)}}, "
                    + "{{account-name()}}, {{account-subject()}} and {{account-tag(KEY)}}";

    /** The functions that tell users apart within one token. A name may have dots, so {@code name()} is not one. */
    static final String USER_ID = "\\{\\{(?:tag\\([\\w-]+\\)|subject\\(\\))}}";

    private static final Pattern KNOWN = Pattern.compile(
            "\\{\\{ *(account-)?(name\\(\\)|subject\\(\\)|tag\\([^{}]+\\)) *}}", Pattern.CASE_INSENSITIVE);

    private TemplateFunctions() {}

    /** The calls in a subject whose result depends on the user. */
    static Stream<String> ofUser(String subject) {
        return KNOWN.matcher(subject)
                .results()
                .filter(call -> call.group(1) == null)
                .map(call -> call.group().replace(" ", ""));
    }

    static boolean isMistyped(String subject) {
        String rest = KNOWN.matcher(subject).replaceAll("x");
        return rest.contains("{{") || rest.contains("}}");
    }
}
