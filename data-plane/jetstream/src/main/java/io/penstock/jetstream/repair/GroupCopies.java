package io.penstock.jetstream.repair;

import io.penstock.jetstream.group.CheckpointParts;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.state.part.ReceivedParts;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.store.CopyThrottle;
import io.penstock.storage.store.StoreTransfer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/** Copies over {@link PeerRequests}: the leader makes a checkpoint, its files come in pieces. */
public final class GroupCopies implements Copies {
    private static final int PIECE = 1 << 20;
    private static final long PATIENCE_SECONDS = 60;

    /** How often the leader may answer that its checkpoint is not ready. */
    private static final int MAX_WAITS = 30;

    private final StoreTransfer transfer;
    private final CopyThrottle throttle;
    private final CheckpointParts parts;

    /** Runs what waits for disk and network. */
    private final Executor background;

    private final GroupContext group;
    private final PeerRequests peers;

    public GroupCopies(
            GroupContext group,
            PeerRequests peers,
            StoreTransfer transfer,
            CopyThrottle throttle,
            CheckpointParts parts,
            Executor background) {
        this.group = group;
        this.peers = peers;
        this.transfer = transfer;
        this.throttle = throttle;
        this.parts = parts;
        this.background = background;
    }

    // --- target ---------------------------------------------------------------------------------------------------

    @Override
    public void fetch(long id, long index, StoreTransfer.Purpose purpose, BiConsumer<String, Exception> done) {
        String leader = group.log().leader();
        if (leader.isEmpty() || group.leading()) {
            group.loop().execute(() -> done.accept(null, new IOException("no other replica leads")));
            return;
        }
        Remote source = new Remote(leader, id, index);
        background.execute(() -> {
            String name = null;
            Exception failure = null;
            try {
                name = transfer.fetchOne(source, purpose, throttle);
            } catch (IOException | RuntimeException e) {
                failure = e;
            }
            String fetched = name;
            Exception cause = failure;
            group.loop().execute(() -> {
                boolean stale = cause == null && transfer.freedSinceRepairBegan();
                done.accept(fetched, stale ? new IOException("segments have made room for a snapshot") : cause);
            });
        });
    }

    @Override
    public void install(String name) throws IOException {
        transfer.installOne(name);
    }

    private final class Remote implements StoreTransfer.Source {
        private final String leader;
        private final long id;
        private final long index;

        Remote(String leader, long id, long index) {
            this.leader = leader;
            this.id = id;
            this.index = index;
        }

        @Override
        public byte[] manifest() throws IOException {
            byte[] head = PeerQuestion.Kind.DESCRIBE_PART.encode(
                    group.name(), id, index, UUID.randomUUID().toString());
            ReceivedParts received = new ReceivedParts();
            for (int waits = 0; waits < MAX_WAITS; ) {
                byte[] answer = ask(new ByteWriter(128)
                        .raw(head, 0, head.length)
                        .varint(received.length())
                        .toBytes());
                if (answer.length == 0) {
                    waits++;
                    continue;
                }
                StatePart part = StatePart.decode(new ByteReader(answer));
                if (!received.accepts(part)) {
                    throw new IOException("the checkpoint of node " + leader + " changed during the copy");
                }
                received.add(part);
                if (part.isLast()) {
                    return received.take();
                }
            }
            throw new IOException("node " + leader + " takes too long to make a checkpoint");
        }

        @Override
        public InputStream open(String file) throws IOException {
            byte[] first = read(file, 0);
            if (first.length < PIECE) {
                return new ByteArrayInputStream(first);
            }
            return new Pieces(file, first);
        }

        private byte[] read(String file, long offset) throws IOException {
            byte[] answer = ask(PeerQuestion.Kind.READ.encode(group.name(), id, offset, file));
            if (answer.length == 0 || answer[0] != 1) {
                throw new NoSuchFileException(file);
            }
            return Arrays.copyOfRange(answer, 1, answer.length);
        }

        private byte[] ask(byte[] question) throws IOException {
            CompletableFuture<byte[]> answer = new CompletableFuture<>();
            group.loop().execute(() -> {
                var _ = peers.ask(leader, question).whenComplete((bytes, failure) -> {
                    if (failure == null) {
                        answer.complete(bytes);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
            });
            try {
                return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            } catch (ExecutionException | TimeoutException e) {
                throw new IOException("node " + leader + " does not give the copy: " + e.getMessage(), e);
            }
        }

        /** A long file, piece by piece. */
        private final class Pieces extends InputStream {
            private final String file;
            private byte[] piece;
            private long offset;
            private int at;

            Pieces(String file, byte[] first) {
                this.file = file;
                this.piece = first;
            }

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                if (at == piece.length) {
                    if (piece.length < PIECE) {
                        return -1;
                    }
                    offset += piece.length;
                    piece = Remote.this.read(file, offset);
                    at = 0;
                    if (piece.length == 0) {
                        return -1;
                    }
                }
                int count = Math.min(length, piece.length - at);
                System.arraycopy(piece, at, target, from, count);
                at += count;
                return count;
            }
        }
    }

    // --- source ---------------------------------------------------------------------------------------------------

    @Override
    public CompletionStage<byte[]> describe(long id, long index) {
        if (group.log().appliedIndex() < index) {
            return CompletableFuture.failedFuture(new IOException("not that far yet"));
        }
        boolean known = group.streams().get(id) != null;
        return parts.round()
                .thenApplyAsync(
                        durable -> {
                            try {
                                if (!durable) {
                                    throw new IOException("no checkpoint came about");
                                }
                                byte[] manifest = transfer.manifest(id);
                                if (known && StoreTransfer.isEmpty(manifest)) {
                                    throw new IOException("the stream has no checkpoint yet");
                                }
                                return manifest;
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        background);
    }

    @Override
    public void unmendable(Set<Long> ids) {
        transfer.unmendable(ids);
    }

    @Override
    public void markDiverged(long id, Runnable saved) {
        transfer.markDiverged(id);
        var _ = parts.round().whenComplete((durable, failure) -> group.loop().execute(saved));
    }

    @Override
    public List<Long> diverged() {
        return transfer.diverged();
    }

    @Override
    public void discardUnfinished() throws IOException {
        transfer.discardUnfinished();
    }

    @Override
    public void reportGivenUp() {
        transfer.reportGivenUp();
    }

    @Override
    public CompletionStage<byte[]> read(String file, long offset) {
        return CompletableFuture.supplyAsync(() -> readPiece(file, offset), background);
    }

    private byte[] readPiece(String file, long offset) {
        try (InputStream in = transfer.open(file)) {
            in.skipNBytes(offset);
            byte[] piece = in.readNBytes(PIECE);
            byte[] answer = new byte[piece.length + 1];
            answer[0] = 1;
            System.arraycopy(piece, 0, answer, 1, piece.length);
            return answer;
        } catch (NoSuchFileException e) {
            return new byte[] {0};
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
