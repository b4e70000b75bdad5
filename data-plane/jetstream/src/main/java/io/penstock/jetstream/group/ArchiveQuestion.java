package io.penstock.jetstream.group;

/** What a {@link PeerQuestion.Kind#ARCHIVE_PROBE} asks. Its number is the ordinal. */
public enum ArchiveQuestion {
    /** Whether the node finds the named object. */
    FIND,
    /** Whether the node could use the archive when it last tried. */
    USABLE,
    /** Whether the node has used the archive just now. */
    CONFIRM_USABLE,
    /** Tells the source of a move that the target waits for its uploads. */
    TARGET_WAITS;

    public static final byte NO = 0;
    public static final byte YES = 1;

    public static ArchiveQuestion of(PeerQuestion question) {
        return values()[(int) question.number()];
    }

    @SuppressWarnings("EnumOrdinal") // New constants go to the end.
    public byte[] encode(String group, long generation, String object) {
        return PeerQuestion.Kind.ARCHIVE_PROBE.encode(group, generation, ordinal(), object);
    }
}
