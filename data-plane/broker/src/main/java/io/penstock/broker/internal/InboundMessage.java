package io.penstock.broker.internal;

/**
 * A message as it reaches a subscriber inside the server. Valid only during the call that hands it over: what is kept
 * must be copied. Subjects are strings of wire bytes (ISO-8859-1).
 */
public interface InboundMessage {
    String subject();

    /** Reply subject, or null. */
    String reply();

    /** Length of the header block, 0 when there is none. */
    int headersLength();

    int payloadLength();

    /** Copies the header block. */
    void copyHeaders(byte[] target, int offset);

    /** Copies the payload, without headers. */
    void copyPayload(byte[] target, int offset);

    /** Who published it. */
    MessageOrigin origin();

    /**
     * Stops reading from the publisher's connection after this message, until the pause ends. Nothing is dropped.
     *
     * @return {@link ReadPause#NONE} for a message from the server itself or from another node
     */
    default ReadPause pausePublisher() {
        return ReadPause.NONE;
    }

    /** Whether it is an API request of the control plane or a reply to one, which no stream may store. */
    default boolean isHidden() {
        return false;
    }

    /** Routes it again in its account under another subject, with its publisher. Answers false when that is not possible. */
    default boolean forward(String subject) {
        return false;
    }

    /** Adds a stream to the message's trace, which then waits for the stream's report; null when it is not traced. */
    default StreamTrace traceStream(String stream) {
        return null;
    }

    /** Null unless the publisher's node has numbered the message for a stream's leader on this node. */
    default StreamLeaders.Admitted admitted() {
        return null;
    }

    /** See {@link MoveMark}. */
    default int moveMark() {
        return MoveMark.NONE;
    }

    /** The same for all messages of a connection since its first fast batch; 0 for those of other connections. */
    default int batchMark() {
        return 0;
    }

    /** Whether it came over a leaf link of which this node is the spoke. */
    default boolean isFromHub() {
        return false;
    }

    /** Whether its account has or had a leaf link, so that it may be meant for another JetStream domain. */
    default boolean isLeafLinked() {
        return false;
    }
}
