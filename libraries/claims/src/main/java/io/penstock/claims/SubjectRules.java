package io.penstock.claims;

import io.penstock.protocol.Subjects;
import java.util.OptionalLong;

/** Where nats-io/jwt judges subjects differently from the broker. */
final class SubjectRules {
    private SubjectRules() {}

    static void validate(String subject, ValidationResults results) {
        if (subject.isEmpty()) {
            results.error("subject cannot be empty");
        } else if (subject.indexOf(' ') >= 0) {
            results.error("subject '" + subject + "' cannot have spaces");
        } else if (subject.startsWith(".") || subject.endsWith(".") || subject.contains("..")) {
            results.error("subject '" + subject + "' cannot have empty tokens");
        }
    }

    /** Containment as nats-io/jwt has it, where a `*` covers any token, even `>`. */
    static boolean isContainedIn(String subject, String outer) {
        String inner =
                Subjects.endsInFullWildcard(subject) ? subject.substring(0, subject.length() - 1) + "*" : subject;
        return Subjects.isSubset(inner, outer);
    }

    /** The number of a token such as `$1`, which refers to a wildcard; empty for other tokens. */
    static OptionalLong reference(String token) {
        return token.matches("\\$[+-]?\\d{1,18}")
                ? OptionalLong.of(Long.parseLong(token.substring(1)))
                : OptionalLong.empty();
    }
}
