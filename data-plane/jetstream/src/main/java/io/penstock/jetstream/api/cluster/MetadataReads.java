package io.penstock.jetstream.api.cluster;

import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Confirms that this node has all committed metadata. Callers share one request at a time. Owned by the control loop. */
public final class MetadataReads {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final PeerRpc rpc;
    private final MetaMachine machine;

    /** These came after the current request began, so they need the next one. */
    private final List<Consumer<Boolean>> waiting = new ArrayList<>();

    private boolean reading;

    public MetadataReads(MetaMachine machine, PeerRpc rpc) {
        this.machine = machine;
        this.rpc = rpc;
        rpc.onRequest(PeerRequest.LastIndex.class, (_, _, reply) -> {
            boolean lease = machine.sure();
            reply.accept(
                    new PeerRequest.LastIndexReply(lease, lease ? machine.log().lastIndex() : 0));
        });
    }

    void catchUp(Consumer<Boolean> done) {
        waiting.add(done);
        read();
    }

    private void read() {
        if (reading || waiting.isEmpty()) {
            return;
        }
        reading = true;
        List<Consumer<Boolean>> served = List.copyOf(waiting);
        waiting.clear();
        confirm(current -> {
            reading = false;
            read();
            served.forEach(done -> done.accept(current));
        });
    }

    /** The metadata seldom changes, so the leader's word usually saves the heartbeats of a read index. */
    private void confirm(Consumer<Boolean> done) {
        if (machine.leader().isEmpty()) {
            done.accept(false);
            return;
        }
        rpc.ask(machine.leader(), new PeerRequest.LastIndex(), TIMEOUT, (last, _) -> {
            if (last != null && last.lease() && last.index() <= machine.log().appliedIndex()) {
                done.accept(true);
            } else {
                var _ = machine.log().readIndex().whenComplete((_, failure) -> done.accept(failure == null));
            }
        });
    }
}
