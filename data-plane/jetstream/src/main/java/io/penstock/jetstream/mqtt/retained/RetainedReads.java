package io.penstock.jetstream.mqtt.retained;

import io.penstock.broker.mqtt.port.RetainedPage;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.mqtt.link.Peer;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StorageException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one node's reads, a page a turn, as fast as its link drains. Owned by the stream's loop. */
final class RetainedReads {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedReads.class);

    record Read(String pattern, RetainedPage.Cursor from, Consumer<byte[]> reply) {}

    private final StreamLeader stream;
    private final Peer peer;

    /** The link's window bounds them. */
    private final ArrayDeque<Read> waiting = new ArrayDeque<>();

    /** The first waiting read's progress, or null. */
    private RetainedScan scan;

    private boolean working;

    RetainedReads(StreamLeader stream, Peer peer) {
        this.stream = stream;
        this.peer = peer;
    }

    void add(Read read) {
        if (peer.isOpen() && read.from().equals(RetainedPage.Cursor.BOUNDS)) {
            long last = stream.machine().store().state().lastSequence();
            read.reply().accept(RetainedWire.page(new RetainedPage(List.of(), new RetainedPage.Cursor(0, last))));
            return;
        }
        waiting.add(read);
        work();
    }

    void work() {
        if (!working && !waiting.isEmpty() && peer.hasRoom()) {
            working = true;
            stream.group().loop().execute(this::step);
        }
    }

    private void step() {
        assert OnLoop.check(stream.group().loop());
        if (!peer.isOpen()) {
            return;
        }
        Read read = waiting.getFirst();
        try {
            if (scan == null) {
                scan = new RetainedScan(stream.machine().store(), read.pattern(), read.from());
            }
            Runnable fromDisk = scan.load();
            if (fromDisk == null) {
                finish(RetainedWire.page(scan.page()));
            } else {
                stream.group()
                        .loopContext()
                        .background(
                                () -> {
                                    fromDisk.run();
                                    return read;
                                },
                                (_, _) -> step());
            }
        } catch (StorageException e) {
            LOG.warn(
                    "the retained messages of account {} cannot be read: {}",
                    stream.account().name(),
                    e.getMessage());
            finish(new byte[0]);
        }
    }

    private void finish(byte[] reply) {
        waiting.remove().reply().accept(reply);
        scan = null;
        working = false;
        work();
    }
}
