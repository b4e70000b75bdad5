package io.penstock.jetstream.backup;

import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamStateInfo;
import io.penstock.protocol.text.StreamBirth;
import io.penstock.storage.FrozenMessages;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.disk.Disk;
import io.penstock.storage.store.KeptStream;
import io.penstock.storage.store.MemoryStreamStore;
import io.penstock.storage.store.StoreOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.stream.Stream;

/** A kept stream's folder, read as a backup. Nothing is staged on disk. For one thread at a time. */
public final class KeptArchive implements AutoCloseable {
    private final KeptStream files;
    private final StreamMachine machine;

    private KeptArchive(KeptStream files, StreamMachine machine) {
        this.files = files;
        this.machine = machine;
    }

    /**
     * Opens a folder; not on a loop.
     *
     * @param replicated whether it is of a placement group, where streams in memory have their messages in files
     */
    public static KeptArchive open(Disk disk, Path folder, StoreOptions options, boolean replicated)
            throws IOException {
        KeptStream files = KeptStream.open(disk, folder, options);
        try {
            StreamMachine machine = StreamMachine.recover(
                    files.incarnation(), files.account(), files.store(), replicated ? null : MemoryStreamStore::new);
            machine.finishWork();
            return new KeptArchive(files, machine);
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    public String account() {
        return machine.account();
    }

    /** With the stream's birth, which keeps its shares. */
    public StreamConfig config() {
        return PromotionNote.BORN.set(
                machine.config(), StreamBirth.of(machine.config().metadata(), machine.created()));
    }

    /** The backup from its beginning, for a stream of this name. */
    InputStream read(String name) {
        FrozenMessages messages = machine.store().freeze();
        Stream<ArchiveEntry> head = FeatureEntry.freeze(machine, name, state(messages.state()), null, 0);
        Stream<ArchiveEntry> consumers = machine.consumers().stream().map(each -> ConsumerEntry.write(each, 0));
        return new Encoder(Stream.concat(head, consumers).iterator(), messages);
    }

    private StreamStateInfo state(StreamState state) {
        return new StreamStateInfo(
                state.messages(),
                state.bytes(),
                state.lastSequence() == 0 ? 0 : state.firstSequence(),
                GoTime.ZERO,
                state.lastSequence(),
                state.lastTimestampNanos() == 0 ? GoTime.ZERO : GoTime.instant(state.lastTimestampNanos()),
                state.subjects(),
                null,
                state.deleted(),
                null,
                machine.consumers().size());
    }

    @Override
    public void close() {
        files.close();
    }

    /** Writes the next entries whenever the reader has used up the earlier ones. */
    private static final class Encoder extends InputStream {
        private final Iterator<ArchiveEntry> head;
        private final FrozenMessages messages;
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
        private final FrameOutput frames = new FrameOutput(written);
        private final ArchiveWriter archive = new ArchiveWriter(frames);
        private ByteArrayInputStream ready = new ByteArrayInputStream(new byte[0]);
        private boolean ended;

        Encoder(Iterator<ArchiveEntry> head, FrozenMessages messages) {
            this.head = head;
            this.messages = messages;
        }

        @Override
        public int read() throws IOException {
            return fill().read();
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return fill().read(target, offset, length);
        }

        private ByteArrayInputStream fill() throws IOException {
            if (ready.available() == 0) {
                while (written.size() == 0 && !ended) {
                    writeNext();
                }
                ready = new ByteArrayInputStream(written.toByteArray());
                written.reset();
            }
            return ready;
        }

        private void writeNext() throws IOException {
            if (head.hasNext()) {
                archive.write(head.next());
                return;
            }
            StoredMessage message = messages.next();
            if (message != null) {
                archive.write(message);
            } else {
                archive.write(ArchiveEntry.END);
                frames.close();
                ended = true;
            }
        }

        @Override
        public void close() throws IOException {
            messages.closeReader();
            messages.close();
        }
    }
}
