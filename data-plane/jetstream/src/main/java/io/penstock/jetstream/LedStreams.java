package io.penstock.jetstream;

import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Measures the streams that this node leads, in short tasks so that the loop goes on serving. Owned by the loop. */
final class LedStreams {
    private static final int STREAMS_PER_TASK = 256;

    private final GroupHost host;
    private final List<StreamLeader> streams = new ArrayList<>();
    private final List<LedStream> measured = new ArrayList<>();
    private final CompletableFuture<List<LedStream>> done = new CompletableFuture<>();

    private LedStreams(GroupHost host) {
        this.host = host;
    }

    /** From any thread. */
    static CompletableFuture<List<LedStream>> measure(GroupHost host) {
        LedStreams run = new LedStreams(host);
        host.loop().execute(run::begin);
        return run.done;
    }

    private void begin() {
        host.groups().forEach(group -> streams.addAll(group.leaders().led()));
        measureFrom(0);
    }

    private void measureFrom(int first) {
        int end = Math.min(streams.size(), first + STREAMS_PER_TASK);
        long now = host.loop().steady();
        for (StreamLeader stream : streams.subList(first, end)) {
            if (counts(stream)) {
                StreamMachine machine = stream.machine();
                long archived = machine.archivedBytes();
                long bytes =
                        (machine.store().bytes() - archived) * machine.config().numReplicas();
                measured.add(new LedStream(stream, stream.account().name(), bytes, archived, now));
            }
        }
        if (end == streams.size()) {
            done.complete(measured);
        } else {
            host.loop().execute(() -> measureFrom(end));
        }
    }

    /**
     * The lease excludes a second leader, and the phase excludes the second copy of a stream that moves. An account that
     * is deleted or has lost JetStream cannot reach its files and does not pay for them.
     */
    private boolean counts(StreamLeader stream) {
        return host.account(stream.account().name()).stream(stream.name()) == stream
                && stream.account().client() != null
                && stream.group().leading()
                && stream.group().sure()
                && stream.machine().phase() == Phase.SERVING;
    }
}
