package io.penstock.jetstream.host;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;

/** Answers the API's requests on one loop. */
public interface ApiHandler {
    void handle(ApiCall call);

    /**
     * Tells whoever asked for a stream, or for a change of it, how it went; called by the group's leader.
     *
     * @param stream the stream, null when it was refused
     * @param refused why, or null
     */
    void assigned(HostedAccount account, StreamAssignment assignment, StreamLeader stream, ApiError refused);
}
