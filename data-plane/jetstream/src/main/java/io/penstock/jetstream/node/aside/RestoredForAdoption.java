package io.penstock.jetstream.node.aside;

import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.backup.RestoreEnd;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Restores a stream on a cluster member that need not lead the metadata. The node offers the whole stream to the metadata
 * as one from before it joined, which waits for a leader. Owned by the control loop.
 */
final class RestoredForAdoption implements RestoreTarget {
    private static final long POLL_NANOS = Duration.ofMillis(200).toNanos();

    /** The answer waits so long for the metadata, so that the operator's next command finds the stream. */
    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(3).toNanos();

    private final HostedAccount account;
    private final GroupHost host;
    private final StreamConfig config;
    private final CompletableFuture<Void> adopted = new CompletableFuture<>();

    /** Whether a solo log has this restore's hidden stream. */
    private boolean imported;

    RestoredForAdoption(HostedAccount account, StreamConfig config) {
        this.account = account;
        this.host = account.host();
        this.config = config;
    }

    @Override
    public StreamConfig config() {
        return config;
    }

    @Override
    public void check(long bytes) {
        if (FolderRestores.isTaken(account, config.name()) || awaitsAdoption()) {
            throw JsError.STREAM_NAME_EXIST_RESTORE_FAILED.raise();
        }
        if (FolderRestores.hasTakenSubject(account, config)) {
            throw JsError.STREAM_SUBJECT_OVERLAP.raise();
        }
        Resources.checkRestore(account.context(), config, bytes);
    }

    /** Whether this node has another stream of this name that the metadata does not have yet. */
    private boolean awaitsAdoption() {
        return host.hosts().groups().solo().count(account.name(), config.name()) > (imported ? 1 : 0);
    }

    @Override
    public void complete(Restored restored, Outcome outcome) {
        imported = true;
        Runnable whole = () -> {
            restored.group().loop().execute(() -> awaitAdoption(restored));
            CompletableFuture<Void> answer = adopted.copy();
            host.loop().schedule(MAX_WAIT_NANOS, () -> answer.complete(null));
            var _ = answer.thenRunAsync(() -> outcome.done(JetStreamJson.object()), host.loop());
        };
        new RestoreEnd(this, outcome, () -> {}, whole).take(host.context(), restored);
    }

    /** Runs on the loop of the stream's log. */
    private void awaitAdoption(Restored restored) {
        StreamMachine stream = restored.stream();
        if (stream.generation() > 0) {
            adopted.complete(null);
        } else if (restored.group().streams().get(stream.id()) == stream) {
            restored.group().loop().schedule(POLL_NANOS, () -> awaitAdoption(restored));
        }
    }

    /** Completes once the metadata has the stream; never if another stream has its name or subjects. Any thread. */
    CompletableFuture<Void> adopted() {
        return adopted;
    }
}
