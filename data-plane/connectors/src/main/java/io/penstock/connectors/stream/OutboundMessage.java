package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Message;
import io.penstock.egress.RawHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A message on its way from the stream to an external system. */
public final class OutboundMessage {
    private final StreamDetails stream;
    private final String connector;
    private final String subject;
    private final String ackSubject;
    private final byte[] payload;

    /** One character for each byte. It is parsed on demand, because many small headers take far more memory as objects. */
    private final String headerBlock;

    private final MessageKey key;
    private final long deliveries;
    private final long consumerSequence;
    private final long time;
    private final long remaining;

    OutboundMessage(StreamDetails stream, String connector, Message delivery) {
        this.stream = stream;
        this.connector = connector;
        byte[] data = delivery.getData();
        int headerBytes = RawHeaders.headerBytes(delivery.getReplyTo());
        subject = delivery.getSubject();
        ackSubject = RawHeaders.reply(delivery.getReplyTo());
        headerBlock = new String(data, 0, headerBytes, ISO_8859_1);
        payload = headerBytes == 0 ? data : Arrays.copyOfRange(data, headerBytes, data.length);
        // An ack subject ends in <deliveries>.<stream sequence>.<consumer sequence>.<time>.<remaining>.
        long[] numbers = new long[5];
        int end = ackSubject.length();
        for (int i = numbers.length - 1; i >= 0; i--) {
            int dot = ackSubject.lastIndexOf('.', end - 1);
            numbers[i] = Long.parseLong(ackSubject, dot + 1, end, 10);
            end = dot;
        }
        key = new MessageKey(numbers[1], headerBlock.contains("\nPenstock-Redriven:") ? numbers[3] : 0);
        deliveries = numbers[0];
        consumerSequence = numbers[2];
        time = numbers[3];
        remaining = numbers[4];
    }

    public MessageKey key() {
        return key;
    }

    /** The value of {@code Penstock-Id}, which is the same for every delivery. */
    public String id() {
        // A memory stream can restart at sequence 1 under the same identity.
        return stream.identity() + "-" + key.sequence() + (stream.onDisk() ? "" : "-" + time);
    }

    /** How often the consumer has delivered the message, from 1. */
    public long deliveries() {
        return deliveries;
    }

    /** When the message was stored or redriven, in nanoseconds. */
    public long time() {
        return time;
    }

    public String subject() {
        return subject;
    }

    public byte[] payload() {
        return payload;
    }

    /** The first stored value of a header, or null. Escaped headers are not searched, so an external system cannot forge ours. */
    public byte[] header(String name) {
        for (Header header : Header.parse(headerBlock)) {
            if (header.name().equals(name)) {
                return header.value();
            }
        }
        return null;
    }

    /** The first value of a header as the destination gets it, or null. */
    public byte[] restoredHeader(String name) {
        for (Header stored : Header.parse(headerBlock)) {
            Header header = stored.restored();
            if (header.name().equals(name)) {
                return header.value();
            }
        }
        return null;
    }

    Loops.Kind loop(Place destination) {
        if (!headerBlock.contains(Header.ORIGIN)) {
            return Loops.Kind.NONE;
        }
        String origin = "";
        StringBuilder via = new StringBuilder();
        for (Header stored : Header.parse(headerBlock)) {
            if (stored.name().equals(Header.ORIGIN)) {
                origin = stored.text();
            } else if (stored.name().equals(Header.VIA)) {
                via.append(stored.text());
            }
        }
        return Loops.outbound(
                origin, via.toString(), connector, destination, stream.transforms() ? null : subject, payload);
    }

    /** The headers for the destination: escaped ones are restored, and subject, id and visited streams are added. */
    public List<Header> headers(Place destination) {
        List<Header> headers = new ArrayList<>();
        StringBuilder via = new StringBuilder();
        for (Header stored : Header.parse(headerBlock)) {
            Header header = stored.restored();
            switch (header.name()) {
                case Header.ID, Header.SUBJECT, Header.ORIGIN -> {}
                case Header.VIA -> via.append(header.isPlain() ? header.text() + "," : "");
                default -> {
                    if (!stored.hasPrefix("Nats-Expected-")) {
                        headers.add(header);
                    }
                }
            }
        }
        headers.add(Header.of(Header.SUBJECT, subject));
        headers.add(Header.of(Header.ID, id()));
        via.append(Loops.viaEntry(stream.identity(), connector, destination, subject, payload));
        headers.add(Header.of(Header.VIA, via.toString()));
        return headers;
    }

    /** The bytes that the broker counts against a pull's limit. */
    public int size() {
        return subject.getBytes(UTF_8).length
                + ackSubject.getBytes(UTF_8).length
                + headerBlock.length()
                + payload.length;
    }

    String ackSubject() {
        return ackSubject;
    }

    long consumerSequence() {
        return consumerSequence;
    }

    long remaining() {
        return remaining;
    }
}
