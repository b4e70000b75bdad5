package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Arrays;
import java.util.List;

/** The body of an MQTT log record: a code of one byte, then the components in their order. */
@SuppressWarnings("ArrayRecordComponent") // The bytes are never changed or compared.
public sealed interface MqttRecord {
    void encode(ByteWriter out);

    default byte[] encode() {
        ByteWriter out = new ByteWriter(128);
        encode(out);
        return out.toBytes();
    }

    /** A record that applies only while the session has this epoch. */
    sealed interface OfSession extends MqttRecord {
        long session();

        long epoch();
    }

    /** A message whose headers and payload follow each other in {@code bytes}, from {@code offset} to {@code end}. */
    record Message(String subject, int headersLength, byte[] bytes, int offset, int end) {
        public static Message of(String subject, byte[] headers, byte[] payload) {
            byte[] bytes = Arrays.copyOf(headers, headers.length + payload.length);
            System.arraycopy(payload, 0, bytes, headers.length, payload.length);
            return new Message(subject, headers.length, bytes, 0, bytes.length);
        }

        public void encode(ByteWriter out) {
            out.latin(subject).varint(headersLength).raw(bytes, offset, end - offset);
        }

        static Message decode(ByteReader in) {
            return new Message(in.latin(), in.length(), in.array(), in.position(), in.end());
        }
    }

    /**
     * Gives a client id to a connection, under a new epoch. A repeat has the same outcome.
     *
     * @param expirySeconds how long the session outlives the connection
     * @param will opaque here; empty for none
     * @param maxSessions the account's bound on sessions and shared groups
     * @param userKey empty if unknown
     * @param userName empty if unknown, and while the cluster has nodes of 0.6.0
     */
    record Attach(
            String clientId,
            MqttOwner owner,
            boolean cleanStart,
            long expirySeconds,
            byte[] will,
            long willDelaySeconds,
            int maxSessions,
            String userKey,
            String userName)
            implements MqttRecord {
        public Attach(
                String clientId,
                MqttOwner owner,
                boolean cleanStart,
                long expirySeconds,
                byte[] will,
                long willDelaySeconds,
                int maxSessions) {
            this(clientId, owner, cleanStart, expirySeconds, will, willDelaySeconds, maxSessions, "", "");
        }

        @Override
        public void encode(ByteWriter out) {
            int code = !userName.isEmpty() ? 18 : userKey.isEmpty() ? 1 : 17;
            out.u8(code).text(clientId);
            owner.encode(out);
            out.bool(cleanStart)
                    .varint(expirySeconds)
                    .block(will)
                    .varint(willDelaySeconds)
                    .varint(maxSessions);
            if (code != 1) {
                out.text(userKey);
            }
            if (code == 18) {
                out.text(userName);
            }
        }
    }

    /** Ends a connection. A negative {@code expirySeconds} keeps the expiry of the attach. */
    record Detach(long session, long epoch, boolean publishWill, long expirySeconds) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(2).varint(session).varint(epoch).bool(publishWill).varint(Math.max(0, expirySeconds + 1));
        }
    }

    /** {@link Change} below cluster version 10: up to 100 filters, and a fall to QoS 0 drops the waiting messages. */
    record Subscribe(long session, long epoch, List<MqttSubscription> subscriptions, int maxSessions)
            implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(3).varint(session).varint(epoch);
            Lists.encode(out, subscriptions, each -> each.encode(out));
            out.varint(maxSessions);
        }
    }

    /** {@link Change} below cluster version 10: only the messages in flight stay. */
    record Unsubscribe(long session, long epoch, List<String> filters) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(4).varint(session).varint(epoch);
            Lists.encode(out, filters, out::text);
        }
    }

    /**
     * Queues a client's message once.
     *
     * @param number counts the connection's publishes from 1, and identifies a repeated request
     * @param packetId at QoS 2, else 0
     */
    record Publish(long session, long epoch, long number, int packetId, Message message) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(5).varint(session).varint(epoch).varint(number).varint(packetId);
            message.encode(out);
        }
    }

    /** Frees the packet id of a QoS 2 publish. The outcome tells whether it was open. */
    record Release(long session, long epoch, int packetId) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(6).varint(session).varint(epoch).varint(packetId);
        }
    }

    /** Records deliveries to a session or shared group. Steps that do not fit its state are ignored. */
    record Progress(long session, long epoch, List<MqttStep> steps) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(7).varint(session).varint(epoch);
            Lists.encode(out, steps, each -> each.encode(out));
        }
    }

    /** Discards the will of a connection. */
    record DropWill(long session, long epoch) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(8).varint(session).varint(epoch);
        }
    }

    /** Queues the message of a due will once. */
    record QueueWill(long will, Message message) implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            out.u8(9).varint(will);
            message.encode(out);
        }
    }

    /** Forgets a due will. */
    record WillDone(long will) implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            out.u8(10).varint(will);
        }
    }

    /** Handles one slice of the will delays and session expiries that have passed at the record's time. */
    record Expire() implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            out.u8(11);
        }
    }

    /** Ends a session at once. Its will becomes due. */
    record Remove(String clientId) implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            out.u8(12).text(clientId);
        }
    }

    /** Adds to a count of dropped messages. */
    record Dropped(MqttDrop reason, long count) implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            out.u8(13).u8(reason.code).varint(count);
        }
    }

    /** Removes these messages, and counts those that were still needed. */
    record Evict(List<Long> sequences) implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            Lists.encode(out.u8(19), sequences, out::varint);
        }
    }

    /** {@link Evict} while the cluster has nodes of 0.6.0: it takes all messages up to a sequence. */
    record Discard(long lastSequence) implements MqttRecord {
        @Override
        public void encode(ByteWriter out) {
            out.u8(14).varint(lastSequence);
        }
    }

    /**
     * Adds, replaces and removes subscriptions, all or none. A subscription's waiting messages stay owed if it falls to
     * QoS 0, or if it is removed and overlaps one that remains.
     */
    record Change(long session, long epoch, List<MqttSubscription> added, List<String> removed, int maxSessions)
            implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(15).varint(session).varint(epoch);
            Lists.encode(out, added, each -> each.encode(out));
            Lists.encode(out, removed, out::text);
            out.varint(maxSessions);
        }
    }

    /** Forgets the subscriptions that ended at or before a sequence, once all their messages have been sent. */
    record Drained(long session, long epoch, long sequence) implements OfSession {
        @Override
        public void encode(ByteWriter out) {
            out.u8(16).varint(session).varint(epoch).varint(sequence);
        }
    }

    static MqttRecord decode(ByteReader in) {
        int code = in.u8();
        return switch (code) {
            case 1, 17, 18 ->
                new Attach(
                        in.text(),
                        MqttOwner.decode(in),
                        in.bool(),
                        in.varint(),
                        in.block(),
                        in.varint(),
                        (int) in.varint(),
                        code == 1 ? "" : in.text(),
                        code == 18 ? in.text() : "");
            case 2 -> new Detach(in.varint(), in.varint(), in.bool(), in.varint() - 1);
            case 3 ->
                new Subscribe(in.varint(), in.varint(), Lists.decode(in, MqttSubscription::decode), (int) in.varint());
            case 4 -> new Unsubscribe(in.varint(), in.varint(), Lists.decode(in, ByteReader::text));
            case 5 -> new Publish(in.varint(), in.varint(), in.varint(), (int) in.varint(), Message.decode(in));
            case 6 -> new Release(in.varint(), in.varint(), (int) in.varint());
            case 7 -> new Progress(in.varint(), in.varint(), Lists.decode(in, MqttStep::decode));
            case 8 -> new DropWill(in.varint(), in.varint());
            case 9 -> new QueueWill(in.varint(), Message.decode(in));
            case 10 -> new WillDone(in.varint());
            case 11 -> new Expire();
            case 12 -> new Remove(in.text());
            case 13 -> new Dropped(MqttDrop.of(in.u8()), in.varint());
            case 14 -> new Discard(in.varint());
            case 15 ->
                new Change(
                        in.varint(),
                        in.varint(),
                        Lists.decode(in, MqttSubscription::decode),
                        Lists.decode(in, ByteReader::text),
                        (int) in.varint());
            case 16 -> new Drained(in.varint(), in.varint(), in.varint());
            case 19 -> new Evict(Lists.decode(in, ByteReader::varint));
            default ->
                throw new IllegalStateException("MQTT record of unknown kind " + code + ": written by a newer version");
        };
    }
}
