package io.penstock.jetstream.state;

/** Where a stream stands in a move between groups. It is created as {@link #SERVING} or {@link #IMPORTING}. */
public enum Phase {
    /** At work: takes every record. */
    SERVING(0),
    /** Coming from another group or a backup: takes its messages and nothing else. */
    IMPORTING(1),
    /** On its way to another group: takes no changes any more, can be read. */
    FENCED(2);

    private final int code;

    Phase(int code) {
        this.code = code;
    }

    /** The transitions. A fenced stream may be fenced again by a newer version of the metadata. */
    boolean leadsTo(Phase next) {
        return switch (this) {
            case IMPORTING -> next == SERVING;
            case SERVING -> next == FENCED;
            case FENCED -> next == SERVING || next == FENCED;
        };
    }

    /** Whether a record of this type is applied in this phase. */
    boolean takes(RecordType type) {
        return switch (type) {
            case STREAM_DELETE, FENCE, UNFENCE, ARCHIVE -> true;
            case STREAM_UPDATE, MESSAGES_LOST -> this != IMPORTING;
            case IMPORT, IMPORT_PART, IMPORT_END -> this == IMPORTING;
            default -> this == SERVING;
        };
    }

    /** How checkpoints spell it. */
    int code() {
        return code;
    }

    static Phase of(int code) {
        for (Phase phase : values()) {
            if (phase.code == code) {
                return phase;
            }
        }
        throw new IllegalStateException("stream in unknown phase " + code + ": written by a newer version");
    }
}
