package io.penstock.storage.archive;

import io.penstock.storage.StoredMessage;
import java.io.IOException;

/** Messages in sequence order, for one thread. */
public interface MessageSource {
    /** The next message, or null after the last. */
    StoredMessage next() throws IOException;
}
