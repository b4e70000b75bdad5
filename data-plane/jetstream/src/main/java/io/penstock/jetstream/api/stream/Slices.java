package io.penstock.jetstream.api.stream;

import io.penstock.protocol.SubjectFilter;

/** How much one step of a {@link SlicedRequest} may do; each amount takes one or two milliseconds. */
final class Slices {

    /** Entries of the subject index. */
    static final int SUBJECTS = 2_000;

    private static final int MESSAGES = 8_000;
    private static final int LEAST_MESSAGES = 16;

    private Slices() {}

    /** Messages to search or count. A filter that is costly to match gets fewer. */
    static int messages(SubjectFilter filter) {
        return Math.max(LEAST_MESSAGES, MESSAGES / filter.cost());
    }

    /** Whether the store finds the next or last match without a scan. */
    static boolean isIndexed(SubjectFilter filter) {
        return filter.isAll() || (filter.isLiteral() && filter.patterns().size() == 1);
    }
}
