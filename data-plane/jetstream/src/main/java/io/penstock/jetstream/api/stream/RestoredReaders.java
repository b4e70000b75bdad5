package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.jetstream.backup.QuietCopy;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Who will read a restored stream, as the control plane says in a header of the request. The private consumers of other
 * readers are left out. Deleting them afterwards would remove an interest stream's messages.
 *
 * @param connectors the ids of the stream's connectors; null when they are unknown
 * @param copies whether the mirrors and sources of the snapshot's stream will read it
 * @param beside whether it stands beside that stream, and does not replace it
 */
record RestoredReaders(
        @JsonProperty("connectors") List<String> connectors,
        @JsonProperty("copies") boolean copies,
        @JsonProperty("beside") boolean beside) {
    private static final RestoredReaders ALL = new RestoredReaders(null, true, false);

    private static final String HEADER = "Penstock-Readers";

    static RestoredReaders of(ApiCall call) throws InvalidJsonException {
        String header = call.management() && call.headers().length > 0 ? Headers.value(call.headers(), HEADER) : null;
        return header == null
                ? ALL
                : JetStreamJson.read(header.getBytes(StandardCharsets.UTF_8), RestoredReaders.class, false);
    }

    /** What becomes of a consumer of the archive; empty if it is left out. */
    Optional<ConsumerConfig> restored(ConsumerConfig consumer) {
        return Optional.of(consumer).filter(this::keeps).map(kept -> beside ? QuietCopy.of(kept) : kept);
    }

    private boolean keeps(ConsumerConfig consumer) {
        String name = consumer.durableName();
        if (ConnectorSubjects.isConsumer(name)) {
            return connectors == null || connectors.stream().anyMatch(name::contains);
        }
        return copies || !consumer.sourcing();
    }
}
