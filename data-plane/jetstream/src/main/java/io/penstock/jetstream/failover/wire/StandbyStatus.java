package io.penstock.jetstream.failover.wire;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * What a promotion of a standby would yield now.
 *
 * @param takesCuts false until it has begun its first cut
 * @param cutAt when the origin last had the state of the last cut, by the standby's clock; 0 before the first cut
 * @param lastSequence a promotion drops the messages above it
 * @param originLast the highest sequence that the origin is known to have used
 * @param gap how many messages of the cut the standby lacks
 * @param missingConsumers how many durable consumers of the cut it lacks
 * @param stopped whether damage at the origin has ended the copying for good
 * @param error why the last attempt failed; empty if it did not
 * @param promoted the configuration for its promotion; null before the first cut
 */
public record StandbyStatus(
        boolean takesCuts,
        long cutAt,
        long lastSequence,
        long originLast,
        long gap,
        int missingConsumers,
        boolean stopped,
        String error,
        StreamConfig promoted) {

    public byte[] encode() {
        ByteWriter out = new ByteWriter(1024).bool(takesCuts).varint(cutAt);
        out.varint(lastSequence).varint(originLast).varint(gap).varint(missingConsumers);
        out.bool(stopped).text(error).bool(promoted != null);
        return (promoted == null ? out : out.block(JetStreamJson.write(promoted))).toBytes();
    }

    public static StandbyStatus read(byte[] body) {
        ByteReader in = new ByteReader(body);
        return new StandbyStatus(
                in.bool(),
                in.varint(),
                in.varint(),
                in.varint(),
                in.varint(),
                (int) in.varint(),
                in.bool(),
                in.text(),
                in.bool() ? JetStreamJson.readOwn(in.block(), StreamConfig.class) : null);
    }
}
