package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.io.CountingInputStream;
import io.penstock.controlplane.recovery.snapshot.BackupDescription;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;

/** Reads an export as it arrives. An {@link IOException} means that the file is cut short, damaged or no export. */
final class ExportReader {
    private static final int PIECE_BYTES = 512 << 10;
    private static final int MAX_LIST_BYTES = 8 << 20;
    private static final int MAX_DESCRIPTION_BYTES = 2 << 20;

    /** A JSON tree takes many times the memory of its text. */
    private static final int MAX_JSON_TOKENS = 200_000;

    private static final ObjectMapper JSON = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_JSON_TOKENS)
                    .build())
            .build());

    private static final int MAX_DIRECTORY_BYTES = 16 << 20;

    /** Every export ends with a record of this size and signature. */
    private static final int END_RECORD_BYTES = 22;

    private static final byte[] END_SIGNATURE = {'P', 'K', 5, 6};

    /** A stream of the file, whose archive comes next. */
    record Stream(Manifest.Entry entry, JsonNode config, long messages) {}

    private final Tail tail;
    private final CountingInputStream packed;
    private final ZipInputStream zip;
    private final Manifest manifest;
    private final Iterator<Manifest.Entry> expected;
    private final List<String> passedOver = new ArrayList<>();
    private long unpackedBytes;

    ExportReader(InputStream file) throws IOException {
        tail = new Tail(file);
        packed = new CountingInputStream(new BufferedInputStream(tail, 64 << 10));
        zip = new ZipInputStream(packed);
        ZipEntry first = nextEntry();
        if (first == null || !Manifest.FILE.equals(first.getName())) {
            throw new ZipException("it is no ZIP file that begins with " + Manifest.FILE);
        }
        manifest = Manifest.of(json(MAX_LIST_BYTES));
        expected = manifest.streams().iterator();
    }

    Manifest manifest() {
        return manifest;
    }

    /** Skips what is left of the last archive. Empty once the whole file has been read and found complete. */
    Optional<Stream> next() throws IOException {
        for (byte[] rest = piece(); rest.length > 0; ) {
            rest = piece();
        }
        String name = nextName();
        while (expected.hasNext()) {
            Manifest.Entry entry = expected.next();
            if (name.equals(entry.path(BackupDescription.FILE))) {
                return Optional.of(stream(entry));
            }
            passedOver.add(entry.name());
        }
        if (!Manifest.END_FILE.equals(name)) {
            throw new ZipException("an entry is out of place");
        }
        end();
        return Optional.empty();
    }

    private Stream stream(Manifest.Entry entry) throws IOException {
        JsonNode description = json(MAX_DESCRIPTION_BYTES);
        JsonNode config = description.path(Manifest.EXPORTED_CONFIG);
        if (!config.isObject() || !nextName().equals(entry.path(BackupDescription.ARCHIVE_FILE))) {
            throw new ZipException("stream " + entry.name() + " lacks its configuration or its archive");
        }
        return new Stream(entry, config, description.at("/state/messages").asLong());
    }

    /** The next piece of the present entry. It is empty at the end, and only if the entry's checksum has matched. */
    byte[] piece() throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        int length = zip.readNBytes(piece, 0, piece.length);
        counted(length);
        return length == piece.length ? piece : Arrays.copyOf(piece, length);
    }

    /** The transfer is metered by its packed size, so that must bound the work. */
    private void counted(int bytes) throws ZipException {
        unpackedBytes += bytes;
        if (unpackedBytes > 2 * packed.getCount() + PIECE_BYTES) {
            throw new ZipException("it was compressed again");
        }
    }

    private void end() throws IOException {
        List<String> deleted = json(MAX_LIST_BYTES)
                .path("deleted")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
        if (!deleted.equals(passedOver)) {
            throw new ZipException("it lacks streams that " + Manifest.FILE + " lists");
        }
        long before = packed.getCount();
        byte[] directory = new byte[8_192];
        while (packed.read(directory) >= 0) {
            if (packed.getCount() - before > MAX_DIRECTORY_BYTES) {
                throw new ZipException("it goes on behind " + Manifest.END_FILE);
            }
        }
        if (!Arrays.equals(tail.last, 0, END_SIGNATURE.length, END_SIGNATURE, 0, END_SIGNATURE.length)) {
            throw new EOFException();
        }
    }

    private String nextName() throws IOException {
        ZipEntry entry = nextEntry();
        if (entry == null) {
            throw new EOFException();
        }
        return entry.getName();
    }

    private ZipEntry nextEntry() throws IOException {
        try {
            return zip.getNextEntry();
        } catch (IllegalArgumentException malformed) {
            throw new ZipException("the name of an entry cannot be read");
        }
    }

    private JsonNode json(int maxBytes) throws IOException {
        byte[] text = zip.readNBytes(maxBytes + 1);
        counted(text.length);
        if (text.length > maxBytes) {
            throw new ZipException("a JSON entry has more than " + maxBytes + " bytes");
        }
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException malformed) {
            throw new ZipException("a JSON entry cannot be read");
        }
    }

    /** Remembers the last bytes that were read. */
    private static final class Tail extends InputStream {
        private final InputStream in;
        private final byte[] last = new byte[END_RECORD_BYTES];

        Tail(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int read = in.read(bytes, offset, length);
            int kept = Math.clamp(read, 0, last.length);
            if (kept > 0) {
                System.arraycopy(last, kept, last, 0, last.length - kept);
                System.arraycopy(bytes, offset + read - kept, last, last.length - kept, kept);
            }
            return read;
        }
    }
}
