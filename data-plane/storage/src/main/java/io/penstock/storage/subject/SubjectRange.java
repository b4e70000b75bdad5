package io.penstock.storage.subject;

import io.penstock.protocol.SubjectFilter;

/** Which part of the ordered subjects a filter can match. */
final class SubjectRange {
    private SubjectRange() {}

    /** The whole tokens, each with its dot, that all patterns begin with. */
    static String commonPrefix(SubjectFilter filter) {
        String common = null;
        for (String pattern : filter.patterns()) {
            String prefix = literalPrefix(pattern);
            common = common == null ? prefix : shared(common, prefix);
        }
        return common == null ? "" : common;
    }

    private static String literalPrefix(String pattern) {
        int start = 0;
        while (true) {
            int dot = pattern.indexOf('.', start);
            int end = dot < 0 ? pattern.length() : dot;
            boolean wildcard = end - start == 1 && (pattern.charAt(start) == '*' || pattern.charAt(start) == '>');
            if (wildcard || dot < 0) {
                return pattern.substring(0, start);
            }
            start = dot + 1;
        }
    }

    private static String shared(String a, String b) {
        int length = 0;
        for (int i = 0; i < Math.min(a.length(), b.length()) && a.charAt(i) == b.charAt(i); i++) {
            if (a.charAt(i) == '.') {
                length = i + 1;
            }
        }
        return a.substring(0, length);
    }
}
