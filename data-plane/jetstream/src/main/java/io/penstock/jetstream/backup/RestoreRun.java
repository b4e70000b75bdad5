package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Lifecycle;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.move.UploadPace;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings one stream in from an archive: gathers it in a file, verifies all of it, then puts it into the log piece by piece
 * as a stream nobody sees. Only when that is whole does it become a stream; otherwise it is removed. On a thread of its
 * own, which hands each step to the control loop or to the loop of the group.
 */
final class RestoreRun {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreRun.class);
    private static final int PIECE = 256 << 10;
    private static final int IN_FLIGHT = 4;
    private static final long PAUSE_NANOS = 20_000_000L;

    private static final long MAX_UPLOAD_WAIT_NANOS = 120_000_000_000L;

    /** What the thread gives the loop in the end. */
    interface Ending {
        /** @param error null when the stream is there */
        void ended(ObjectNode info, ApiError error);
    }

    /** Where the archive comes from. Used by the thread of the restore. */
    interface Input extends Archive.Source {
        /** Returns when the whole archive can be read. */
        default void receive() throws IOException, InterruptedException {}

        /** Frees what was received. */
        default void remove() {}
    }

    private enum State implements Lifecycle.State<State> {
        RECEIVING,
        VERIFYING,
        /** The messages go into the log, for a stream that is still hidden. */
        IMPORTING,
        COMPLETING,
        DONE,
        FAILED,
        /** The stream may exist, so nothing is removed. */
        UNKNOWN;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case RECEIVING -> Set.of(VERIFYING, FAILED);
                case VERIFYING -> Set.of(IMPORTING, FAILED);
                case IMPORTING -> Set.of(COMPLETING, FAILED);
                case COMPLETING -> Set.of(DONE, FAILED, UNKNOWN);
                case DONE, FAILED, UNKNOWN -> Set.of();
            };
        }
    }

    /** Owned by the thread of the restore. */
    private final Lifecycle<State> life = new Lifecycle<>(State.RECEIVING);

    private final AccountContext account;
    private final LoopContext control;
    private final GroupContext group;
    private final RestoreTarget target;
    private final Input input;
    private final Restores.Terms terms;
    private final TarSnapshot.Terms tarTerms;
    private final Ending ending;

    /** The stream nobody sees; owned by the loop of its group. */
    private StreamMachine hidden;

    /** The stream's room in the account's pooled limits until it counts by itself; owned by the control loop. */
    private AccountQuotas.Reservation room = new AccountQuotas.Reservation();

    RestoreRun(
            AccountContext account,
            GroupContext group,
            RestoreTarget target,
            Input input,
            Restores.Terms terms,
            TarSnapshot.Terms tarTerms,
            Ending ending) {
        this.account = account;
        this.control = account.loopContext();
        this.group = group;
        this.target = target;
        this.input = input;
        this.terms = terms;
        this.tarTerms = tarTerms;
        this.ending = ending;
    }

    void start() {
        Thread.ofPlatform().daemon().name("restore-" + target.config().name()).start(this::run);
    }

    /** A step that failed with an answer for the client. */
    private static final class RefusedException extends IOException {
        @java.io.Serial
        private static final long serialVersionUID = 1L;

        private final transient ApiError error;

        RefusedException(ApiError error) {
            super(error.description());
            this.error = error;
        }
    }

    /** Nobody knows whether the stream came to be: nothing is removed. */
    private static final class UnknownException extends IOException {
        @java.io.Serial
        private static final long serialVersionUID = 1L;

        UnknownException(Throwable cause) {
            super("nobody knows yet whether the stream is there, look for it: " + cause.getMessage(), cause);
        }
    }

    private void run() {
        String name = target.config().name();
        ObjectNode info = null;
        State outcome = State.FAILED;
        ApiError error;
        try {
            input.receive();
            info = restore();
            error = null;
            outcome = State.DONE;
        } catch (UnknownException e) {
            outcome = State.UNKNOWN;
            error = JsError.STREAM_RESTORE.of(e.getMessage());
        } catch (RefusedException e) {
            error = e.error;
        } catch (JsException e) {
            error = e.error();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            error = JsError.STREAM_RESTORE.of("interrupted");
        } catch (IOException | RuntimeException e) {
            LOG.warn("restore of stream {} of account {} failed: {}", name, account.name(), e.toString());
            error = JsError.STREAM_RESTORE.of(String.valueOf(e.getMessage()));
        }
        input.remove();
        ObjectNode shown = info;
        ApiError told = error;
        life.transitionTo(outcome);
        if (life.is(State.FAILED)) {
            group.loop().execute(this::removeHidden);
        }
        control.loop().execute(() -> {
            room.release();
            ending.ended(shown, told);
            control.soon();
        });
    }

    private ObjectNode restore() throws IOException, InterruptedException {
        life.transitionTo(State.VERIFYING);
        StreamConfig config = target.localConfig();
        Archive archive = new Archive(input, tarTerms, control.options().stateLimits());
        byte[] end = load(archive, config);
        life.transitionTo(State.COMPLETING);
        return complete(end);
    }

    /** Puts all but the last record into the log, and returns that record's body. */
    private byte[] load(Archive archive, StreamConfig config) throws IOException, InterruptedException {
        byte[] state = verify(archive, config);
        life.transitionTo(State.IMPORTING);
        create(archive, config);
        List<StatePart> parts = StatePart.split(state);
        send(archive, parts.subList(0, parts.size() - 1));
        return parts.getLast().encode();
    }

    /** Verifies the archive, reserves room for the stream, and returns its encoded state. */
    private byte[] verify(Archive archive, StreamConfig config) throws IOException, InterruptedException {
        RestoredStream rest =
                new RestoredStream(account.name(), config, control.loop().now());
        boolean upgraded =
                onLoop(group.loopContext(), done -> done.complete(group.supports(ClusterFeature.SAFE_DEFAULTS)));
        rest.safeRules(upgraded);
        boolean olderRegion = onLoop(control, done -> done.complete(account.spansOlderRegion()));
        Function<ConsumerConfig, Optional<ConsumerConfig>> rules =
                upgraded && !olderRegion ? terms.rules() : terms.rules().andThen(RestoreRun::checkForOlderNodes);
        archive.verify(config, rest, rules, terms.consumers(), RestoreRun::size);
        byte[] end = archive.end(rest, config);
        if (end.length > StreamCopy.MAX_REST_BYTES) {
            requireMemory(rest.memoryBytes());
        }
        boolean inMemory = config.storage() == StorageType.MEMORY;
        requireMemory(end.length + (inMemory ? archive.bytes() : 0));
        takeRoom(archive.bytes(), rest.consumers());
        return end;
    }

    private static Optional<ConsumerConfig> checkForOlderNodes(Optional<ConsumerConfig> restored) {
        restored.ifPresent(consumer -> ConsumerFeatures.checkForOlderNodes(consumer, Map.of()));
        return restored;
    }

    private void requireMemory(long bytes) throws RefusedException {
        ApiError refusal = account.memoryRefusal(bytes);
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
    }

    /** As files count it, which is more than memory does. */
    private static long size(int subject, int headers, int payload) {
        return 30L + subject + payload + (headers > 0 ? 4 + headers : 0);
    }

    // --- steps, each waits for the loop ---------------------------------------------------------------------------

    private interface Step<T> {
        void run(CompletableFuture<T> done);
    }

    private <T> T onLoop(LoopContext loop, Step<T> step) throws IOException, InterruptedException {
        CompletableFuture<T> done = new CompletableFuture<>();
        loop.loop().execute(() -> {
            try {
                step.run(done);
                loop.soon();
            } catch (JsException e) {
                done.completeExceptionally(new RefusedException(e.error()));
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            }
        });
        return outcome(done);
    }

    private static <T> T outcome(CompletableFuture<T> done) throws IOException, InterruptedException {
        try {
            return done.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IOException(e.getCause().getMessage(), e.getCause());
        }
    }

    private GroupContext writable() {
        if (!group.leading() || !group.writable()) {
            throw JsError.STORAGE_RESOURCES_EXCEEDED.raise();
        }
        return group;
    }

    private void takeRoom(long bytes, int consumers) throws IOException, InterruptedException {
        onLoop(control, done -> {
            target.check(bytes);
            Consumer<AccountQuotas.Reservation> granted = reservation -> {
                room = reservation;
                done.complete(null);
            };
            account.quotas()
                    .addStream(
                            target.config(),
                            Resources.restoredLocally(account, target.config(), bytes),
                            consumers,
                            granted,
                            error -> done.completeExceptionally(new RefusedException(error)));
        });
    }

    private void create(Archive archive, StreamConfig config) throws IOException, InterruptedException {
        StreamConfig bare = config.toBuilder().firstSeq(0).build();
        byte[] body = RestoredStream.creation(
                account.name(), JetStreamJson.write(bare), control.loop().now());
        onLoop(control, done -> {
            target.check(archive.bytes());
            done.complete(null);
        });
        onLoop(group.loopContext(), done -> {
            writable().propose(RecordType.STREAM_CREATE, 0, body, new Waiter() {
                @Override
                public void applied(ApplyResult result) {
                    if (result instanceof ApplyResult.Stream(StreamMachine machine)) {
                        hidden = machine;
                        done.complete(null);
                    } else {
                        done.completeExceptionally(failure(result));
                    }
                }

                @Override
                public void unknown(Throwable cause) {
                    done.completeExceptionally(new IOException(cause.getMessage(), cause));
                }
            });
        });
    }

    private static IOException failure(ApplyResult result) {
        return result instanceof ApplyResult.Refused refused
                ? new RefusedException(refused.error())
                : new IOException("the log took it for nothing: " + result);
    }

    private void send(Archive archive, List<StatePart> parts) throws IOException, InterruptedException {
        Semaphore free = new Semaphore(IN_FLIGHT);
        CompletableFuture<Void> broken = new CompletableFuture<>();
        ByteWriter piece = new ByteWriter(PIECE + (PIECE >>> 2));
        archive.messages(m -> {
            RestoredStream.addMessage(piece, m.sequence(), m.timestampNanos(), m.name(), m.body(), m.headersLength());
            if (piece.length() >= PIECE) {
                bring(RecordType.IMPORT, piece.toBytes(), free, broken);
                piece.clear();
            }
        });
        if (piece.length() > 0) {
            bring(RecordType.IMPORT, piece.toBytes(), free, broken);
        }
        for (StatePart part : parts) {
            bring(RecordType.IMPORT_PART, part.encode(), free, broken);
        }
        free.acquire(IN_FLIGHT);
        if (broken.isDone()) {
            outcome(broken);
        }
    }

    private void bring(RecordType type, byte[] body, Semaphore free, CompletableFuture<Void> broken)
            throws IOException, InterruptedException {
        free.acquire();
        if (broken.isDone()) {
            outcome(broken);
        }
        while (group.room().behind()) {
            pause();
        }
        if (terms.spills()) {
            awaitUploads();
        }
        requireMemory(body.length);
        if (group.room().full()) {
            throw JsError.STORAGE_RESOURCES_EXCEEDED.raise();
        }
        account.countWrite(body.length);
        group.loop().execute(() -> {
            Waiter waiter = new Waiter() {
                @Override
                public void applied(ApplyResult result) {
                    if (result != ApplyResult.Status.DONE) {
                        broken.completeExceptionally(failure(result));
                    }
                    free.release();
                }

                @Override
                public void unknown(Throwable cause) {
                    broken.completeExceptionally(new IOException(cause.getMessage(), cause));
                    free.release();
                }
            };
            try {
                writable().propose(type, hidden.id(), body, waiter);
            } catch (JsException e) {
                waiter.applied(new ApplyResult.Refused(e.error()));
            }
        });
    }

    private void pause() throws IOException, InterruptedException {
        onLoop(control, done -> control.loop().schedule(PAUSE_NANOS, () -> done.complete(null)));
    }

    private void awaitUploads() throws IOException, InterruptedException {
        Step<Boolean> behind = done -> done.complete(UploadPace.mustWait(writable(), hidden));
        for (long waited = 0; onLoop(group.loopContext(), behind); waited += PAUSE_NANOS) {
            if (waited >= MAX_UPLOAD_WAIT_NANOS) {
                throw new IOException("uploads to the archive have stalled");
            }
            pause();
        }
    }

    private ObjectNode complete(byte[] end) throws IOException, InterruptedException {
        long bytes =
                onLoop(group.loopContext(), done -> done.complete(hidden.store().bytes()));
        RestoreTarget.Restored restored = new RestoreTarget.Restored(group, hidden, bytes, end);
        return onLoop(
                control,
                done -> target.complete(restored, new RestoreTarget.Outcome() {
                    @Override
                    public void counted() {
                        room.release();
                    }

                    @Override
                    public void done(ObjectNode info) {
                        done.complete(info);
                    }

                    @Override
                    public void refused(ApiError error) {
                        done.completeExceptionally(new RefusedException(error));
                    }

                    @Override
                    public void unknown(Throwable cause) {
                        done.completeExceptionally(new UnknownException(cause));
                    }
                }));
    }

    /** What was brought in is of no use; on the loop. */
    private void removeHidden() {
        boolean there = hidden != null && group.streams().get(hidden.id()) == hidden;
        if (there && hidden.generation() == 0 && group.writable()) {
            group.propose(RecordType.STREAM_DELETE, hidden.id(), StreamSet.deletionOf(hidden), Waiter.NOBODY);
        }
    }
}
