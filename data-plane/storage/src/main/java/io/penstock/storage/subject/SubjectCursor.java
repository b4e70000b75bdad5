package io.penstock.storage.subject;

import java.io.IOException;

/** Subjects in the order of their bytes. One without messages records a removal. */
@FunctionalInterface
interface SubjectCursor {
    /** The next subject, or null after the last. */
    Subject next() throws IOException;
}
