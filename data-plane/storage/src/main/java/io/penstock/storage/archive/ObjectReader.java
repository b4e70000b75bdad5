package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.StoredMessage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Reads an object in order. It buffers each response, so a slow caller holds no connection. */
final class ObjectReader implements MessageSource {
    private static final int MAX_BUFFER_BYTES = 4 << 20;

    private final ObjectStore objects;
    private final ArchivedObject object;
    private long sequence;
    private FrameTable table;
    private Frame frame;
    private int nextFrame;
    private byte[] buffer = new byte[0];
    private InputStream buffered;
    private ObjectFormat format;

    /** The first frame that is not in the buffer. */
    private int bufferEnd;

    ObjectReader(ObjectStore objects, ArchivedObject object, long fromSequence) {
        this.objects = objects;
        this.object = object;
        this.sequence = fromSequence;
    }

    /** May be called again after a failure. */
    @Override
    public StoredMessage next() throws IOException {
        if (table == null) {
            table = FrameTable.fetch(objects, object);
            nextFrame = table.frameOf(sequence);
        }
        while (true) {
            StoredMessage message = frame == null ? null : frame.ceiling(sequence);
            if (message != null) {
                sequence = message.sequence() + 1;
                return message;
            }
            frame = null;
            if (nextFrame == table.frames()) {
                return null;
            }
            try {
                frame = readFrame();
            } catch (IOException e) {
                bufferEnd = 0;
                throw e;
            }
            nextFrame++;
        }
    }

    private Frame readFrame() throws IOException {
        if (nextFrame >= bufferEnd) {
            long start = table.offset(nextFrame);
            format = new ObjectFormat(object.key(), start);
            bufferEnd = nextFrame + 1;
            while (bufferEnd < table.frames() && table.offset(bufferEnd + 1) - start <= MAX_BUFFER_BYTES) {
                bufferEnd++;
            }
            try (InputStream in = table.open(objects, nextFrame, bufferEnd)) {
                if (bufferEnd == nextFrame + 1) {
                    return table.read(format, in, nextFrame, null);
                }
                int length = (int) (table.offset(bufferEnd) - start);
                if (buffer.length < length) {
                    buffer = new byte[length];
                }
                buffered = new ByteArrayInputStream(buffer, 0, in.readNBytes(buffer, 0, length));
            }
        }
        return table.read(format, buffered, nextFrame, null);
    }
}
