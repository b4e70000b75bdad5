package io.penstock.storage;

/** An immutable view of a stream's archived objects. Any thread. */
public interface ArchivedRanges {
    ArchivedRanges NONE = new ArchivedRanges() {
        @Override
        public ArchivedObject objectOf(long sequence) {
            return null;
        }

        @Override
        public long lastSequence() {
            return 0;
        }
    };

    /** The object whose range includes the sequence, or null. */
    ArchivedObject objectOf(long sequence);

    /** Every message up to this sequence is archived or deleted; 0 before the first upload. */
    long lastSequence();
}
