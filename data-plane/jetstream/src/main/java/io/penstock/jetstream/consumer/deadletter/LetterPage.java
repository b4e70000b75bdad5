package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;
import java.util.stream.Stream;

/**
 * Some of a consumer's dead letters.
 *
 * @param identity the stream's
 * @param last the highest sequence that the selection covers
 * @param upTo the last sequence that was looked at; {@code last} on the last page
 * @param scanned how many messages were looked at
 * @param skipped messages that were named and are not such dead letters, and dead letters of other subjects
 * @param bytes the size of the letters' payloads
 * @param letters each with its sequence in this stream as its key
 */
public record LetterPage(
        String identity, long last, long upTo, long scanned, long skipped, long bytes, List<RedrivenMessage> letters) {
    public boolean isLast() {
        return upTo >= last;
    }

    List<Long> sequences() {
        return letters.stream().map(RedrivenMessage::key).toList();
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter(256).text(identity).varint(last).varint(upTo);
        out.varint(scanned).varint(skipped).varint(bytes).varint(letters.size());
        letters.forEach(letter -> letter.write(out));
        return out.toBytes();
    }

    public static LetterPage decode(byte[] body) {
        ByteReader in = new ByteReader(body);
        return new LetterPage(
                in.text(),
                in.varint(),
                in.varint(),
                in.varint(),
                in.varint(),
                in.varint(),
                Stream.generate(() -> RedrivenMessage.read(in))
                        .limit(in.varint())
                        .toList());
    }
}
