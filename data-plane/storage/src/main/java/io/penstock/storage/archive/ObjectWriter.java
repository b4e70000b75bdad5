package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.compress.S2Encoder;
import io.penstock.storage.segment.RecordFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Uploads one object and verifies the stored copy, holding one frame at a time. */
final class ObjectWriter {
    private final byte[] key;
    private final ObjectFormat format;
    private final S2Encoder encoder;
    private final List<FrameTable.Row> rows = new ArrayList<>();
    private final CRC32C recordChecksum = new CRC32C();
    private final CRC32C objectChecksum = new CRC32C();
    private final byte[] frame = new byte[ObjectFormat.FRAME_BYTES];
    private final long first;
    private final long last;
    private long frameFirst;
    private long nextSequence;
    private int used;
    private int records;
    private long tableOffset;

    ObjectWriter(byte[] key, long first, long last, boolean compress) {
        this.key = key;
        this.format = new ObjectFormat(key, 0);
        this.encoder = compress ? new S2Encoder() : null;
        this.first = first;
        this.last = last;
        this.frameFirst = first;
        this.nextSequence = first;
    }

    ArchivedObject upload(ObjectStore objects, String name, MessageSource messages) throws IOException {
        objects.put(name, out -> write(new CheckedOutputStream(out, objectChecksum), messages));
        long size = format.offset();
        CRC32C stored = new CRC32C();
        long length = 0;
        try (InputStream in = objects.get(name, 0, size)) {
            for (int count = in.read(frame); count >= 0; count = in.read(frame)) {
                stored.update(frame, 0, count);
                length += count;
            }
        }
        if (length != size || stored.getValue() != objectChecksum.getValue()) {
            throw new IOException("object " + name + " differs from what was uploaded");
        }
        return new ArchivedObject(first, last, name, key, size, (int) (size - tableOffset));
    }

    private void write(OutputStream out, MessageSource messages) throws IOException {
        for (StoredMessage message = messages.next(); message != null; message = messages.next()) {
            add(out, message);
        }
        if (records > 0 || rows.isEmpty()) {
            endFrame(out);
        }
        tableOffset = format.offset();
        byte[] table = FrameTable.encode(rows);
        format.write(out, table, table.length, null);
    }

    private void add(OutputStream out, StoredMessage message) throws IOException {
        if (message.sequence() < nextSequence || message.sequence() > last) {
            throw new IOException("message " + message.sequence() + " is outside " + nextSequence + " to " + last);
        }
        byte[] head = head(message);
        byte[] payload = message.payload();
        int length = head.length + payload.length;
        if (records > 0 && length > frame.length - used) {
            endFrame(out);
        }
        nextSequence = message.sequence() + 1;
        if (length > frame.length) {
            addRow(length, 1);
            format.write(out, head, head.length, encoder);
            format.write(out, payload, payload.length, encoder);
            return;
        }
        System.arraycopy(head, 0, frame, used, head.length);
        System.arraycopy(payload, 0, frame, used + head.length, payload.length);
        used += length;
        records++;
    }

    private byte[] head(StoredMessage message) {
        int headers = message.headers().length;
        int payload = message.payload().length;
        byte[] body = message.payload();
        if (headers > 0) {
            body = Arrays.copyOf(message.headers(), headers + payload);
            System.arraycopy(message.payload(), 0, body, headers, payload);
        }
        return RecordFormat.head(
                message.sequence(),
                message.timestampNanos(),
                message.subject(),
                body,
                0,
                headers,
                headers,
                payload,
                recordChecksum);
    }

    private void endFrame(OutputStream out) throws IOException {
        addRow(used, records);
        format.write(out, frame, used, encoder);
        used = 0;
        records = 0;
    }

    private void addRow(int plainBytes, int count) {
        rows.add(new FrameTable.Row(frameFirst, format.offset(), plainBytes, count));
        frameFirst = nextSequence;
    }
}
