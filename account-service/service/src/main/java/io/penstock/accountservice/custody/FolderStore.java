package io.penstock.accountservice.custody;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Entries as files {@code dir/OWNER/NAME}. */
final class FolderStore implements SealedStore {
    private final Path dir;

    FolderStore(Path dir) {
        this.dir = dir;
    }

    private interface Work<T> {
        T run() throws IOException;
    }

    /** The inode tells a shared folder from a copy of it. */
    @Override
    public String id() {
        return io("opened", () -> {
            PrivateFiles.createFolder(dir);
            return "folder:" + Files.getAttribute(dir, "unix:ino");
        });
    }

    @Override
    public Optional<byte[]> read(String owner, String name) {
        return io("read", () -> {
            try {
                return Optional.of(Files.readAllBytes(folder(owner).resolve(name)));
            } catch (NoSuchFileException _) {
                return Optional.empty();
            }
        });
    }

    @Override
    public synchronized boolean create(String owner, String name, byte[] sealed) {
        return io("written", () -> {
            Path file = folder(owner).resolve(name);
            if (Files.exists(file)) {
                return false;
            }
            PrivateFiles.createFolder(dir);
            PrivateFiles.createFolder(folder(owner));
            PrivateFiles.writeNew(file, sealed);
            return true;
        });
    }

    @Override
    public synchronized void replace(String owner, String name, byte[] sealed) {
        io("written", () -> {
            PrivateFiles.replace(folder(owner).resolve(name), sealed);
            return null;
        });
    }

    @Override
    public synchronized void delete(String owner, String name) {
        io("changed", () -> {
            PrivateFiles.delete(folder(owner).resolve(name));
            return null;
        });
    }

    @Override
    public synchronized void deleteOwner(String owner) {
        io("changed", () -> {
            for (String name : list(folder(owner))) {
                PrivateFiles.delete(folder(owner).resolve(name));
            }
            return Files.deleteIfExists(folder(owner));
        });
    }

    @Override
    public List<String> names(String owner) {
        return list(folder(owner)).stream()
                .filter(name -> !name.endsWith(PrivateFiles.UNFINISHED))
                .toList();
    }

    @Override
    public List<String> owners(String after, int limit) {
        return list(dir).stream()
                .filter(name -> name.compareTo(after) > 0 && KeyRef.isId(name) && Files.isDirectory(dir.resolve(name)))
                .limit(limit)
                .toList();
    }

    private List<String> list(Path folder) {
        return io("read", () -> {
            try (Stream<Path> files = Files.list(folder)) {
                return files.map(file -> file.getFileName().toString()).sorted().toList();
            } catch (NoSuchFileException _) {
                return List.of();
            }
        });
    }

    private Path folder(String owner) {
        if (!KeyRef.isId(owner)) {
            throw new VaultException("not an owner of keys: " + owner);
        }
        return dir.resolve(owner);
    }

    private <T> T io(String verb, Work<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw new VaultException("the key store in " + dir + " cannot be " + verb + ": " + e, e);
        }
    }
}
