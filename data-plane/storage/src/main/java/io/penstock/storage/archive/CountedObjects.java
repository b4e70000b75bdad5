package io.penstock.storage.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts a store's requests for the metrics. A missing object is an answer, and so no failure. */
public final class CountedObjects implements ObjectStore {
    public enum Operation {
        PUT,
        GET,
        LIST,
        DELETE
    }

    private interface Request<T> {
        T send() throws IOException;
    }

    private final ObjectStore store;
    private final Map<Operation, LongAdder> requests = new EnumMap<>(Operation.class);
    private final Map<Operation, LongAdder> failures = new EnumMap<>(Operation.class);
    private final LongAdder running = new LongAdder();

    CountedObjects(ObjectStore store) {
        this.store = store;
        for (Operation operation : Operation.values()) {
            requests.put(operation, new LongAdder());
            failures.put(operation, new LongAdder());
        }
    }

    /** Requests that have ended, including failed ones. */
    public long requests(Operation operation) {
        return requests.get(operation).sum();
    }

    public long failures(Operation operation) {
        return failures.get(operation).sum();
    }

    public long running() {
        return running.sum();
    }

    @Override
    public long keptVersions() {
        return store.keptVersions();
    }

    private <T> T count(Operation operation, Request<T> request) throws IOException {
        running.increment();
        try {
            return request.send();
        } catch (IOException e) {
            if (operation != Operation.GET || !(e instanceof NoSuchFileException)) {
                failures.get(operation).increment();
            }
            throw e;
        } finally {
            running.decrement();
            requests.get(operation).increment();
        }
    }

    @Override
    public void put(String name, Content content) throws IOException {
        count(Operation.PUT, () -> {
            store.put(name, content);
            return null;
        });
    }

    @Override
    public InputStream get(String name, long offset, long length) throws IOException {
        return count(Operation.GET, () -> store.get(name, offset, length));
    }

    @Override
    public List<String> list(String folder) throws IOException {
        return count(Operation.LIST, () -> store.list(folder));
    }

    @Override
    public void delete(String name) throws IOException {
        count(Operation.DELETE, () -> {
            store.delete(name);
            return null;
        });
    }
}
