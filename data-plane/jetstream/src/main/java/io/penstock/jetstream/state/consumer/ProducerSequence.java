package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * Identifies a message that one stream hands to another, so that repeated attempts store it once.
 *
 * @param producer the id of a consumer's dead letters, or of one redrive
 * @param number rises with each message of the producer
 * @param previous the number of the message that must be stored first; 0 when all earlier ones are settled
 */
public record ProducerSequence(long producer, long number, long previous) {
    public void write(ByteWriter out) {
        out.int64(producer).varint(number).varint(previous);
    }

    public static ProducerSequence read(ByteReader in) {
        return new ProducerSequence(in.int64(), in.varint(), in.varint());
    }
}
