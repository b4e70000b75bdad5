package io.penstock.jetstream.archive;

/**
 * What a node has done for the archives of the streams that it leads. The first four values are counters.
 *
 * @param failingStreams streams whose latest probe, upload, rewrite or sweep failed
 * @param oldestEraseSeconds the longest that an erased message has been waiting for its object's rewrite
 */
public record ArchiverFigures(
        long uploadedBytes,
        long rewrites,
        long deletedObjects,
        long failures,
        long failingStreams,
        long oldestEraseSeconds) {}
