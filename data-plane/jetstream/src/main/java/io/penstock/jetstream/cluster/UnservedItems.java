package io.penstock.jetstream.cluster;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptItems;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.move.UnservedStream;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The missing and unknown streams of the groups that this node leads, as items for an operator. Any thread. */
public final class UnservedItems implements KeptItems {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private record Found(HostedGroup group, UnservedStream stream) {
        KeptItem item() {
            return switch (stream) {
                case UnservedStream.Missing missing ->
                    item(
                            "missing-" + Long.toHexString(missing.generation()),
                            KeptItem.Kind.MISSING_STREAM,
                            missing.reason(),
                            -1,
                            -1);
                case UnservedStream.Unknown unknown ->
                    item(
                            "unknown-%x%x".formatted(group.name().hashCode(), unknown.id()),
                            KeptItem.Kind.UNKNOWN_STREAM,
                            "the cluster's metadata does not know it in group " + group.name(),
                            unknown.messages(),
                            unknown.bytes());
            };
        }

        private KeptItem item(String id, KeptItem.Kind kind, String reason, long messages, long bytes) {
            return new KeptItem(id, kind, stream.account(), stream.stream(), reason, messages, bytes, "", true);
        }
    }

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final PeerRpc rpc;
    private final GroupLoop control;

    public UnservedItems(GroupHosts hosts, MetaMachine machine, PeerRpc rpc) {
        this.hosts = hosts;
        this.machine = machine;
        this.rpc = rpc;
        this.control = hosts.control().loop();
    }

    /** Adds these items to the node's, and deletes those of a purged account. */
    public void register() {
        hosts.kept().add(this);
        hosts.kept()
                .onPurge(account -> list().stream()
                        .filter(item -> item.kind() == KeptItem.Kind.UNKNOWN_STREAM
                                && item.account().equals(account))
                        .forEach(item -> {
                            var _ = discard(item, true);
                        }));
    }

    private Stream<Found> all() {
        return Stream.concat(hosts.groups().solo().all().stream(), hosts.groups().replicas().stream())
                .flatMap(group -> group.unserved().list().stream().map(stream -> new Found(group, stream)));
    }

    @Override
    public List<KeptItem> list() {
        return all().map(Found::item).toList();
    }

    @Override
    public CompletionStage<Void> restore(KeptItem item, String name) {
        return onGroupLoop(item, (found, done) -> {
            if (!(found.stream() instanceof UnservedStream.Unknown unknown)) {
                fail(done, "its files are not on this node: put its store back and restart the node");
            } else if (!name.isEmpty() && !name.equals(item.stream())) {
                fail(done, "this stream can be restored only under its own name");
            } else {
                restore(found.group(), found.group().streams().get(unknown.id()), done);
            }
        });
    }

    private void restore(HostedGroup group, StreamMachine stream, CompletableFuture<Void> done) {
        GroupLoop loop = group.context().loop();
        var _ = group.unserved().expectAssignment(stream.id()).thenRun(() -> done.complete(null));
        var _ = done.whenCompleteAsync((nothing, failure) -> group.unserved().cancelRestore(stream.id()), loop);
        loop.schedule(2 * TIMEOUT.toNanos(), () -> fail(done, "the group's leader has changed: list the items again"));
        assign(
                new PeerRequest.Assign(
                        stream.account(), stream.config(), group.context().assignedName(), 0, stream.created()),
                done,
                () -> {});
    }

    @Override
    public CompletionStage<Void> discard(KeptItem item) {
        return discard(item, false);
    }

    /** @param withArchive false unless the account is purged, since another copy of the stream may use the same objects */
    private CompletionStage<Void> discard(KeptItem item, boolean withArchive) {
        return onGroupLoop(item, (found, done) -> {
            switch (found.stream()) {
                case UnservedStream.Missing missing -> replace(missing, done);
                case UnservedStream.Unknown unknown -> delete(found.group(), unknown.id(), withArchive, done);
            }
        });
    }

    private void replace(UnservedStream.Missing missing, CompletableFuture<Void> done) {
        StreamAssignment stream = machine.state().stream(missing.account(), missing.stream());
        if (stream == null) {
            done.complete(null);
        } else {
            assign(
                    new PeerRequest.Assign(stream.account(), stream.config(), stream.group(), missing.generation(), 0),
                    done,
                    () -> done.complete(null));
        }
    }

    private static void delete(HostedGroup group, long id, boolean withArchive, CompletableFuture<Void> done) {
        byte[] body = withArchive ? StreamSet.deletionOf(group.streams().get(id)) : new byte[0];
        group.context().propose(RecordType.STREAM_DELETE, id, body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                if (result instanceof ApplyResult.Refused refused) {
                    done.completeExceptionally(new JsException(refused.error()));
                } else {
                    done.complete(null);
                }
            }

            @Override
            public void unknown(Throwable cause) {
                fail(done, "the group's leader has changed: list the items again");
            }
        });
    }

    private void assign(PeerRequest.Assign request, CompletableFuture<Void> done, Runnable assigned) {
        control.execute(() -> {
            rpc.ask(machine.leader(), request, TIMEOUT, (reply, failure) -> {
                if (reply != null && reply.refused() != null) {
                    fail(done, reply.refused());
                } else if (reply != null && reply.taken() != null) {
                    assigned.run();
                } else {
                    done.completeExceptionally(JsError.CLUSTER_NOT_AVAIL.raise());
                }
            });
        });
    }

    private CompletionStage<Void> onGroupLoop(KeptItem item, BiConsumer<Found, CompletableFuture<Void>> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        all().filter(found -> found.item().id().equals(item.id()))
                .findFirst()
                .ifPresentOrElse(
                        found -> hosts.of(found.group()).execute(() -> {
                            if (found.group().unserved().list().contains(found.stream())) {
                                action.accept(found, done);
                            } else {
                                fail(done, "the item is gone");
                            }
                        }),
                        () -> fail(done, "the item is gone"));
        return done;
    }

    private static void fail(CompletableFuture<Void> done, String reason) {
        done.completeExceptionally(JsError.STREAM_GENERAL_ERROR.raise(reason));
    }
}
