package io.penstock.claims;

import java.util.OptionalLong;

/** What claims need to know about subjects. */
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

    static boolean hasWildcards(String subject) {
        return tokenWildcards(subject) > 0 || endsInFullWildcard(subject);
    }

    static boolean endsInFullWildcard(String subject) {
        return subject.equals(">") || subject.endsWith(".>");
    }

    static int tokenWildcards(String subject) {
        int count = 0;
        for (String token : subject.split("\\.", -1)) {
            if (token.equals("*")) {
                count++;
            }
        }
        return count;
    }

    /** Containment as nats-io/jwt has it, where a `*` covers any token, even `>`. */
    static boolean isContainedIn(String subject, String outer) {
        String[] inner = subject.split("\\.", -1);
        String[] wide = outer.split("\\.", -1);
        boolean open = endsInFullWildcard(outer);
        if (open ? inner.length < wide.length : inner.length != wide.length) {
            return false;
        }
        for (int i = 0; i < wide.length - (open ? 1 : 0); i++) {
            if (!wide[i].equals("*") && !wide[i].equals(inner[i])) {
                return false;
            }
        }
        return true;
    }

    /** The number of a token such as `$1`, which refers to a wildcard; empty for other tokens. */
    static OptionalLong reference(String token) {
        return token.matches("\\$[+-]?\\d{1,18}")
                ? OptionalLong.of(Long.parseLong(token.substring(1)))
                : OptionalLong.empty();
    }
}
