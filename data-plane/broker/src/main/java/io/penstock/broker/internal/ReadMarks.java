package io.penstock.broker.internal;

/** The headers by which a client's node tells a replica how new the answer to a direct get must be. Values are nanoseconds. */
public final class ReadMarks {
    /** How long ago the stream last acknowledged something to this connection. */
    public static final String ACKED = "Penstock-Acked";
    /** The age of a young connection, whose client may have had acknowledgements on an earlier one. */
    public static final String CONNECTED = "Penstock-Connected";

    private ReadMarks() {}
}
