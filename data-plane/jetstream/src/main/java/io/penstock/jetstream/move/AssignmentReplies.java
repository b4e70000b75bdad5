package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;

/** Answers whoever asked the metadata for a stream, or for a change of it. */
public interface AssignmentReplies {
    /**
     * @param stream null when it was refused
     * @param refused why, or null
     */
    void assigned(StreamAssignment assignment, StreamLeader stream, ApiError refused);
}
