package io.penstock.jetstream.stream.schema;

import io.penstock.protocol.jetstream.ApiError;

/** A publish as the {@link SchemaGate} sees it. Running it hands it back to the pipeline. */
public interface GatedPublish extends Runnable {
    String subject();

    /** Holds the headers and then, up to its end, the payload. */
    byte[] record();

    int headersOffset();

    int payloadOffset();

    int cost();

    /** When it reached the node, by the steady clock. */
    long arrival();

    /** Whether it ends or pings a batch, and is not stored. */
    boolean isBatchControl();

    boolean isOnlyTraced();

    void refuse(ApiError error);
}
