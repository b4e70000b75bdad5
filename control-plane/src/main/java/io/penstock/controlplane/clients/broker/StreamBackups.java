package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** Moves a stream's archive out of the broker or into it, piece by piece. Calls block, and refusals are {@code ProblemException}s. */
public interface StreamBackups {
    /** Where an archive goes. */
    interface Target {
        /** Called once, with the state that the broker has frozen. The stream is left open. */
        OutputStream open(JsonNode state) throws IOException;
    }

    /** Writes the archive of a stream with its consumers, and throws unless all of it was written. */
    void backUp(String account, StreamInfo stream, Target target) throws IOException;

    /**
     * Whose private consumers a restored stream keeps.
     *
     * @param connectors their ids
     * @param copies the mirrors and sources of the archive's stream
     * @param beside whether it stands beside that stream, so that its consumers must send nothing
     * @param uploaded whether a tenant has brought the archive, so that the broker bounds its lists
     * @param arriving the copies that follow it from another account, as an export lists them
     */
    record Readers(
            List<String> connectors,
            boolean copies,
            boolean beside,
            @JsonIgnore boolean uploaded,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<JsonNode> arriving) {
        public Readers(List<String> connectors, boolean copies) {
            this(connectors, copies, false, false, List.of());
        }
    }

    /** A restore that has begun. If it is closed before it is finished, the broker drops what it got. */
    interface Restore extends AutoCloseable {
        void write(byte[] piece);

        /** Waits until the broker has verified and loaded the archive, and returns the new stream. */
        StreamInfo finish();

        @Override
        void close();
    }

    /** @param region null where the service has one */
    Restore restore(String account, String region, JsonNode config, Readers readers);
}
