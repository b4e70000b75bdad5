package io.penstock.jetstream.node.aside;

import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptItems;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StoreFactory.StoredStream;
import io.penstock.storage.store.StoreNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The streams that a node alone cannot open. Their configuration is unknown, so discarding one deletes it. */
public final class UnopenedStreams implements KeptItems {
    private final GroupHosts hosts;

    public UnopenedStreams(GroupHosts hosts) {
        this.hosts = hosts;
    }

    @Override
    public List<KeptItem> list() {
        return hosts.groups().solo().all().stream()
                .flatMap(group -> group.streams().unopened().stream().map(stream -> item(group, stream)))
                .toList();
    }

    private static KeptItem item(HostedGroup group, StoredStream stream) {
        return new KeptItem(
                ItemIds.of("missing", group.name() + "/" + stream.incarnation()),
                KeptItem.Kind.MISSING_STREAM,
                StoreNames.decode(stream.account()),
                StoreNames.decode(stream.stream()),
                stream.damage(),
                -1,
                -1,
                "",
                true);
    }

    @Override
    public CompletionStage<Void> restore(KeptItem item, String name) {
        return CompletableFuture.failedFuture(JsError.STREAM_RESTORE.raise("the stream cannot be opened"));
    }

    @Override
    public CompletionStage<Void> discard(KeptItem item) {
        for (HostedGroup group : hosts.groups().solo().all()) {
            for (StoredStream stream : group.streams().unopened()) {
                if (item(group, stream).equals(item)) {
                    return discard(group, stream);
                }
            }
        }
        return CompletableFuture.completedFuture(null);
    }

    /** A round of checkpoints removes the files. */
    private static CompletionStage<Void> discard(HostedGroup group, StoredStream stream) {
        return CompletableFuture.runAsync(
                        () -> group.streams().discardUnopened(stream.incarnation()),
                        group.context().loop())
                .thenCompose(done -> group.checkpoint())
                .thenAccept(durable -> {});
    }
}
