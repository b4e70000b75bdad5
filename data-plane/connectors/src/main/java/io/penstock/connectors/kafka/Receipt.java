package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.MessageKey;
import io.penstock.connectors.stream.SentBatch;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Lists the messages of one transaction, as the metadata of an offset that is committed with them. The next runner
 * acknowledges these messages instead of writing them again.
 *
 * <p>The text is stored in tenants' Kafka clusters, so it must stay readable. It is the consumer's creation time and the
 * newest message's time, each with a semicolon, then {@code delta[*count][@redrive time],} for each run of consecutive
 * sequences. The delta counts from the start of the run before. Numbers are in base 36.
 *
 * @param messages how many of the offered messages fit
 */
record Receipt(String text, int messages) {
    /** Kafka's default for {@code offset.metadata.max.bytes}. */
    static final int MAX_BYTES = 4_096;

    private static final int RADIX = 36;

    static Receipt of(Instant consumerCreated, long newest, List<MessageKey> keys) {
        StringBuilder text = new StringBuilder(consumerCreated + ";" + Long.toString(newest, RADIX) + ";");
        long previous = 0;
        int messages = 0;
        while (messages < keys.size()) {
            MessageKey first = keys.get(messages);
            int count = 1;
            while (messages + count < keys.size()
                    && keys.get(messages + count)
                            .equals(new MessageKey(first.sequence() + count, first.redrivenAt()))) {
                count++;
            }
            String entry = Long.toString(first.sequence() - previous, RADIX)
                    + (count == 1 ? "" : "*" + Integer.toString(count, RADIX))
                    + (first.redrivenAt() == 0 ? "" : "@" + Long.toString(first.redrivenAt(), RADIX)) + ",";
            if (text.length() + entry.length() > MAX_BYTES) {
                break;
            }
            text.append(entry);
            previous = first.sequence();
            messages += count;
        }
        return new Receipt(text.toString(), messages);
    }

    /** Returns the listed messages, or none if the text belongs to another consumer. */
    static SentBatch parse(String text, Instant consumerCreated) {
        String prefix = consumerCreated + ";";
        if (!text.startsWith(prefix)) {
            return SentBatch.NONE;
        }
        Set<MessageKey> keys = new HashSet<>();
        long sequence = 0;
        try {
            String[] entries = text.substring(prefix.length()).split("[;,]", 0);
            for (int i = 1; i < entries.length; i++) {
                String[] parts = entries[i].split("@", 2);
                String[] run = parts[0].split("\\*", 2);
                sequence += Long.parseLong(run[0], RADIX);
                int count = run.length == 1 ? 1 : Integer.parseInt(run[1], RADIX);
                Objects.checkFromIndexSize(keys.size(), count, ConnectorConsumer.MAX_ACK_PENDING);
                for (int n = 0; n < count; n++) {
                    keys.add(new MessageKey(sequence + n, parts.length == 1 ? 0 : Long.parseLong(parts[1], RADIX)));
                }
            }
            return new SentBatch(keys, Long.parseLong(entries[0], RADIX));
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw ConnectorException.stall(
                    Cause.POSITION_LOST,
                    "The offset metadata of the connector's Kafka group was changed. Reset the connector.");
        }
    }
}
