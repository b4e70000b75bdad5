package io.penstock.protocol;

/** The message that a parser has just read. Offsets refer to the array that it was reported with. */
public interface ParsedMessage {
    int subjectOffset();

    int subjectLength();

    /** Header block and payload together. */
    int contentLength();

    /** Copies the message so that it outlives the input, and returns the array that its offsets now refer to. */
    byte[] keepMessage(byte[] bytes);
}
