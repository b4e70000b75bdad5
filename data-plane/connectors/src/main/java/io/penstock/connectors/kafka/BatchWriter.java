package io.penstock.connectors.kafka;

import io.penstock.connectors.stream.OutboundMessage;
import java.util.List;
import java.util.Optional;

/** Writes messages to the topic. After an exception the outcome is unknown, and the writer must not be used again. */
interface BatchWriter {
    /**
     * What became of a batch. The messages that are not listed have to be offered again.
     *
     * @param refusal Kafka's reason if it refused a record. Kafka does not reliably say which one.
     */
    record Result(List<OutboundMessage> written, Optional<String> refusal) {}

    Result write(List<OutboundMessage> batch) throws InterruptedException;
}
