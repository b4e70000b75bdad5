package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * A session's present or last connection.
 *
 * @param owner null once the connection has ended
 * @param recent the latest connection of each node that had the session, newest first
 * @param resumed whether the connection found the session there
 * @param since when it began or ended, in nanoseconds since 1970
 * @param will empty when there is none, or it has become due
 * @param userKey the subject of the client's JWT; empty if unknown
 * @param userName whom the session belongs to; empty if unknown
 */
@SuppressWarnings("ArrayRecordComponent") // The bytes are never changed or compared.
public record MqttAttachment(
        long epoch,
        MqttOwner owner,
        List<MqttOwner> recent,
        boolean resumed,
        long since,
        long expirySeconds,
        byte[] will,
        long willDelaySeconds,
        String userKey,
        String userName) {
    private static final byte[] EMPTY = {};
    private static final int MAX_RECENT_NODES = 4;

    /** Bits of the byte after the epoch. Release 0.3.0 knows only the first. */
    private static final int HAS_OWNER = 1;

    private static final int HAS_USER = 2;
    private static final int HAS_NAME = 4;

    /** The largest interval of MQTT 5, which means for ever. */
    private static final long ENDLESS_SECONDS = 0xFFFF_FFFFL;

    /** A shared group has no connection and never expires. */
    static MqttAttachment ofGroup(long epoch, long now) {
        return new MqttAttachment(epoch, null, List.of(), false, now, ENDLESS_SECONDS, EMPTY, 0, "", "");
    }

    MqttAttachment ended(long now, long expiry) {
        return new MqttAttachment(epoch, null, recent, resumed, now, expiry, will, willDelaySeconds, userKey, userName);
    }

    List<MqttOwner> recentWith(MqttOwner next) {
        List<MqttOwner> owners = new ArrayList<>(List.of(next));
        recent.stream()
                .filter(each -> !each.node().equals(next.node()))
                .limit(MAX_RECENT_NODES - 1)
                .forEach(owners::add);
        return List.copyOf(owners);
    }

    /** Whether this connection, or a later one of its node, is known to have had the session. */
    boolean supersedes(MqttOwner other) {
        return recent.stream().anyMatch(other::isAtOrBefore);
    }

    MqttAttachment withoutWill() {
        return new MqttAttachment(epoch, owner, recent, resumed, since, expirySeconds, EMPTY, 0, userKey, userName);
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
        out.varint(epoch)
                .u8((owner == null ? 0 : HAS_OWNER)
                        | (userKey.isEmpty() ? 0 : HAS_USER)
                        | (userName.isEmpty() ? 0 : HAS_NAME));
        if (owner != null) {
            owner.encode(out);
        }
        Lists.encode(out, recent, each -> each.encode(out));
        out.bool(resumed).varint(since).varint(expirySeconds);
        out.block(will).varint(willDelaySeconds);
        if (!userKey.isEmpty()) {
            out.text(userKey);
        }
        if (!userName.isEmpty()) {
            out.text(userName);
        }
    }

    static MqttAttachment decode(ByteReader in) {
        long epoch = in.varint();
        int flags = in.u8();
        return new MqttAttachment(
                epoch,
                (flags & HAS_OWNER) != 0 ? MqttOwner.decode(in) : null,
                Lists.decode(in, MqttOwner::decode),
                in.bool(),
                in.varint(),
                in.varint(),
                in.block(),
                in.varint(),
                (flags & HAS_USER) != 0 ? in.text() : "",
                (flags & HAS_NAME) != 0 ? in.text() : "");
    }
}
