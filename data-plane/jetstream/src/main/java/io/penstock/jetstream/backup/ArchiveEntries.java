package io.penstock.jetstream.backup;

import java.io.IOException;

/** The contents of an archive of either format, in this order: the state, the consumers, the messages, the end. */
interface ArchiveEntries {
    /** The state, a message or the end. */
    ArchiveEntry next() throws IOException;

    /** As {@link #next()}, for an entry that may be longer than a message. */
    default ArchiveEntry next(int maxBytes) throws IOException {
        return next();
    }

    ConsumerEntry nextConsumer() throws IOException;

    /** Reads what is left, so that all of it is verified. */
    void drain() throws IOException;
}
