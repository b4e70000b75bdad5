package io.penstock.jetstream.account;

import io.penstock.jetstream.state.AuditEvent;
import io.penstock.storage.StorageException;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps on disk what the {@link AuditOutbox}es of a node hold. One write is under way at a time, and takes the events of
 * all accounts. The file is written anew when over half of its events were removed. Any thread.
 */
public final class AuditSpool {
    private static final Logger LOG = LoggerFactory.getLogger(AuditSpool.class);

    private final Set<AuditEvent> events = new LinkedHashSet<>();
    private final Set<AuditEvent> unwritten = new LinkedHashSet<>();
    private CompletableFuture<Boolean> nextWrite = new CompletableFuture<>();

    /** These two are null until {@link #open}. */
    private AuditFile file;

    private Executor writer;

    /** The events in the file, with those removed since. */
    private int inFile;

    /** Whether the file exists and ends with a whole event. */
    private boolean appendable;

    private boolean scheduled;
    private boolean failing;

    /**
     * Returns the events that the last process left. They stay until they are removed.
     *
     * @param newWriter runs one task at a time, which waits for the disk
     */
    public synchronized List<AuditEvent> open(AuditFile newFile, Executor newWriter) {
        file = newFile;
        writer = newWriter;
        try {
            events.addAll(file.read());
        } catch (IOException e) {
            LOG.error("the audit events in {} cannot be read and are lost: {}", file, e.getMessage());
        }
        inFile = events.size();
        return List.copyOf(events);
    }

    /** Completes with true when the event is on disk, and false when the disk has refused it. The events of one write share the result. */
    synchronized CompletableFuture<Boolean> add(AuditEvent event) {
        if (file == null) {
            return CompletableFuture.completedFuture(true);
        }
        addForLater(event);
        CompletableFuture<Boolean> written = nextWrite;
        schedule();
        return written;
    }

    /** The next write takes the event, unless it is removed first. */
    synchronized void addForLater(AuditEvent event) {
        if (file != null) {
            events.add(event);
            unwritten.add(event);
        }
    }

    /** Begins a write if an event waits for one. */
    synchronized void flush() {
        if (!unwritten.isEmpty()) {
            schedule();
        }
    }

    synchronized void remove(AuditEvent event) {
        unwritten.remove(event);
        if (events.remove(event) && isMostlyRemoved()) {
            schedule();
        }
    }

    private boolean isMostlyRemoved() {
        return inFile + unwritten.size() > 2 * events.size();
    }

    private void schedule() {
        if (!scheduled) {
            scheduled = true;
            writer.execute(this::write);
        }
    }

    private void write() {
        boolean anew;
        List<AuditEvent> batch;
        CompletableFuture<Boolean> written;
        synchronized (this) {
            anew = !appendable || isMostlyRemoved();
            batch = List.copyOf(anew ? events : unwritten);
            inFile = (anew ? 0 : inFile) + batch.size();
            unwritten.clear();
            written = nextWrite;
            nextWrite = new CompletableFuture<>();
            appendable = false;
            scheduled = false;
        }
        boolean saved = false;
        try {
            if (anew) {
                file.replace(batch);
            } else {
                file.append(batch);
            }
            succeeded();
            saved = true;
        } catch (IOException | StorageException e) {
            failed(e);
        } finally {
            written.complete(saved);
        }
    }

    private synchronized void succeeded() {
        appendable = inFile > 0;
        failing = false;
    }

    private synchronized void failed(Exception cause) {
        if (!failing) {
            LOG.warn("audit events are kept only in memory until {} can be written: {}", file, cause.getMessage());
        }
        failing = true;
    }
}
