package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * A session's present or last connection.
 *
 * @param owner null once the connection has ended
 * @param previous the last connection that ended or was taken over, or null
 * @param resumed whether the connection found the session there
 * @param since when it began or ended, in nanoseconds since 1970
 * @param will empty when there is none, or it has become due
 */
@SuppressWarnings("ArrayRecordComponent") // The bytes are never changed or compared.
public record MqttAttachment(
        long epoch,
        MqttOwner owner,
        MqttOwner previous,
        boolean resumed,
        long since,
        long expirySeconds,
        byte[] will,
        long willDelaySeconds) {
    private static final byte[] EMPTY = {};

    /** The largest interval of MQTT 5, which means for ever. */
    private static final long ENDLESS_SECONDS = 0xFFFF_FFFFL;

    /** A shared group has no connection and never expires. */
    static MqttAttachment ofGroup(long epoch, long now) {
        return new MqttAttachment(epoch, null, null, false, now, ENDLESS_SECONDS, EMPTY, 0);
    }

    MqttAttachment ended(long now, long expiry) {
        return new MqttAttachment(epoch, null, owner, resumed, now, expiry, will, willDelaySeconds);
    }

    MqttOwner lastOwner() {
        return owner == null ? previous : owner;
    }

    /** Whether this connection, or a later one of its node, is known to have had the session. */
    boolean supersedes(MqttOwner other) {
        return other.isAtOrBefore(owner) || other.isAtOrBefore(previous);
    }

    MqttAttachment withoutWill() {
        return new MqttAttachment(epoch, owner, previous, resumed, since, expirySeconds, EMPTY, 0);
    }

    /** When the session ends; {@link Long#MAX_VALUE} while it is connected or if it never does. */
    public long expiresAt() {
        return after(expirySeconds);
    }

    /** When the will becomes due or the session ends, whichever is first. */
    long deadline() {
        return will.length == 0 ? expiresAt() : Math.min(expiresAt(), after(willDelaySeconds));
    }

    private long after(long seconds) {
        return owner != null || seconds >= ENDLESS_SECONDS ? Long.MAX_VALUE : since + seconds * 1_000_000_000L;
    }

    void encode(ByteWriter out) {
        MqttOwner.encode(owner, out.varint(epoch));
        MqttOwner.encode(previous, out);
        out.bool(resumed).varint(since).varint(expirySeconds);
        out.block(will).varint(willDelaySeconds);
    }

    static MqttAttachment decode(ByteReader in) {
        return new MqttAttachment(
                in.varint(),
                MqttOwner.decode(in),
                MqttOwner.decode(in),
                in.bool(),
                in.varint(),
                in.varint(),
                in.block(),
                in.varint());
    }
}
