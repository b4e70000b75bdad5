package io.penstock.admin.backup.archive;

import io.penstock.admin.backup.archive.Manifest.Part;
import io.penstock.admin.backup.store.Store;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Reads and writes the objects of one backup. Thread-safe. */
public final class Backup {
    static final String MANIFEST = "manifest";

    private static final int BUFFER_BYTES = 64 << 10;

    private final Store store;
    private final String id;
    private final BackupKey key;
    private final LongConsumer moved;

    /** @param moved hears of the bytes that are read or written */
    Backup(Store store, String id, BackupKey key, LongConsumer moved) {
        this.store = store;
        this.id = id;
        this.key = key;
        this.moved = moved;
    }

    public String id() {
        return id;
    }

    /** Content that throws leaves no part. */
    public Part write(String name, Store.Content content) throws IOException {
        return write(name, 0, content);
    }

    /** @param expectedBytes roughly the content's size, or 0 if that is unknown */
    public Part write(String name, long expectedBytes, Store.Content content) throws IOException {
        AtomicLong bytes = new AtomicLong();
        store.write(id, name, expectedBytes, out -> {
            OutputStream encrypted = key.encrypt(out, id + "/" + name);
            content.writeTo(new OutputStream() {
                @Override
                public void write(int value) throws IOException {
                    write(new byte[] {(byte) value}, 0, 1);
                }

                @Override
                public void write(byte[] from, int offset, int length) throws IOException {
                    encrypted.write(from, offset, length);
                    bytes.addAndGet(length);
                    moved.accept(length);
                }
            });
            // Only closing writes the last segment, which marks the object as whole.
            encrypted.close();
        });
        return new Part(name, bytes.get());
    }

    /** The stream gives only authenticated bytes, and throws where the part is damaged or cut off. */
    public InputStream read(Part part) throws IOException {
        return new PartInput(open(part.name()), part, moved);
    }

    private InputStream open(String name) throws IOException {
        return key.decrypt(new BufferedInputStream(store.read(id, name), BUFFER_BYTES), id + "/" + name);
    }

    /** Reads the part to its end. */
    public void verify(Part part) {
        try (InputStream in = read(part)) {
            in.transferTo(OutputStream.nullOutputStream());
        } catch (NoSuchFileException e) {
            throw new AdminException("backup " + id + " is damaged: its part " + part.name() + " is missing", e);
        } catch (IOException e) {
            throw unreadable("part " + part.name(), e);
        }
    }

    /** Finishes the backup. */
    public void write(Manifest manifest) throws IOException {
        write(MANIFEST, out -> Json.MAPPER.writeValue(out, manifest));
    }

    /** Empty if the backup was never finished. */
    public Optional<Manifest> manifest() {
        try (InputStream in = open(MANIFEST)) {
            return Optional.of(Json.MAPPER.readValue(in.readAllBytes(), Manifest.class));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw unreadable("manifest", e);
        }
    }

    private AdminException unreadable(String what, IOException cause) {
        return new AdminException(
                "backup %s is damaged or cannot be read: its %s fails with \"%s\""
                        .formatted(
                                id,
                                what,
                                AdminException.reason(cause).lines().findFirst().orElse("")),
                cause);
    }
}
