package io.penstock.jetstream.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The regular files of a tar archive, one after the other, within bounds. No name is ever used as a path. */
final class TarFiles {
    private static final int RECORD = 512;
    private static final int MAGIC_AT = 257;
    private static final byte[] MAGIC = "ustar".getBytes(StandardCharsets.US_ASCII);

    /** The library holds all headers of an entry in memory. */
    private static final int MOST_HEADER_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(TarFiles.class);

    private final long mostBytes;
    private final Counted counted;
    private final TarArchiveInputStream tar;
    private long unpacked;

    /** How many bytes may still be read for the headers of the next entry. */
    private long headerBytesLeft = Long.MAX_VALUE;

    /** How many of the last bytes were zero; a whole archive ends with two records of them. */
    private long trailingZeros;

    private TarArchiveEntry entry;

    /** @param mostBytes how many bytes the archive may come to, with its blocks decompressed */
    TarFiles(InputStream in, long mostBytes) {
        this.mostBytes = mostBytes;
        this.counted = new Counted(in);
        this.tar = new TarArchiveInputStream(counted, StandardCharsets.UTF_8.name());
    }

    /** Whether a stream that supports marks begins with a tar header. Consumes nothing. */
    static boolean isTar(InputStream in) throws IOException {
        in.mark(RECORD);
        byte[] head = in.readNBytes(RECORD);
        in.reset();
        return head.length == RECORD
                && !new String(head, StandardCharsets.ISO_8859_1).startsWith(ArchiveReader.MAGIC)
                && Arrays.equals(head, MAGIC_AT, MAGIC_AT + MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    /** Goes to the next file and answers its name; null at the end. */
    String next() throws IOException {
        do {
            if (entry != null) {
                tar.transferTo(OutputStream.nullOutputStream());
            }
            headerBytesLeft = MOST_HEADER_BYTES;
            entry = nextEntry();
            headerBytesLeft = Long.MAX_VALUE;
        } while (entry != null && entry.isDirectory());
        if (entry == null) {
            counted.transferTo(OutputStream.nullOutputStream());
            return null;
        }
        if (entry.getLinkFlag() != TarArchiveEntry.LF_NORMAL || entry.isSparse() || !entry.isCheckSumOK()) {
            throw new ArchiveException("\"" + entry.getName() + "\" is not a regular file");
        }
        // A server on Windows writes the names of consumers' files with backslashes.
        return entry.getName().replace('\\', '/');
    }

    private TarArchiveEntry nextEntry() throws IOException {
        try {
            return tar.getNextEntry();
        } catch (ArchiveException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new ArchiveException("a tar header cannot be read: " + e.getMessage());
        }
    }

    long size() {
        return entry.getSize();
    }

    /** The bytes of the present file; not to be closed. */
    InputStream content() {
        return tar;
    }

    /** The whole present file. */
    byte[] bytes(long most) throws IOException {
        if (size() > most) {
            throw new ArchiveException(entry.getName() + " has " + size() + " bytes; the most is " + most);
        }
        return tar.readAllBytes();
    }

    /** Counts bytes that came out of the archive. */
    void count(long bytes) throws ArchiveException {
        unpacked += bytes;
        if (unpacked > mostBytes) {
            // The bound may come from the node's capacity, which tenants are not told.
            LOG.warn("a restore is refused: the archive unpacks to more than {} bytes", mostBytes);
            throw new ArchiveException("the archive unpacks to more than the storage limit allows");
        }
    }

    private final class Counted extends InputStream {
        private final InputStream in;

        Counted(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int read = in.read(target, offset, length);
            if (read < 0) {
                if (trailingZeros < 2 * RECORD) {
                    throw new ArchiveException("the archive is cut");
                }
                return read;
            }
            count(read);
            headerBytesLeft -= read;
            if (headerBytesLeft < 0) {
                throw new ArchiveException("the tar headers of a file have more than " + MOST_HEADER_BYTES + " bytes");
            }
            int zeros = 0;
            while (zeros < read && target[offset + read - 1 - zeros] == 0) {
                zeros++;
            }
            trailingZeros = zeros == read ? trailingZeros + read : zeros;
            return read;
        }
    }
}
