package io.penstock.jetstream.archive;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.archive.MappedObject;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StorageException;
import io.penstock.storage.archive.ObjectArchive;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Records the messages of a missing object as lost, at an operator's request. Owned by the leader's loop. */
public final class LostObject {
    private static final int MAX_LOST_PER_RECORD = 1000;

    private final GroupContext group;
    private final StreamMachine stream;
    private final CompletableFuture<Long> result = new CompletableFuture<>();
    private long lost;

    private LostObject(GroupContext group, StreamMachine stream) {
        this.group = group;
        this.stream = stream;
    }

    /** Completes with the number of lost messages. Fails if the object exists, or the store cannot be reached. */
    public static CompletionStage<Long> declare(GroupContext group, StreamMachine stream, String name) {
        LostObject run = new LostObject(group, stream);
        Collection<MappedObject> objects = stream.archive().objects().values();
        String folder = stream.archive().folder();
        ObjectArchive archive = group.options().archive();
        group.loopContext().remote(() -> findMissing(archive, folder, objects, name), (object, refusal) -> {
            if (refusal == null) {
                run.loseSlice(object);
            } else {
                run.result.completeExceptionally(refusal);
            }
        });
        return run.result;
    }

    /** Blocks. */
    private static MappedObject findMissing(
            ObjectArchive archive, String folder, Collection<MappedObject> objects, String name) {
        MappedObject found = objects.stream()
                .filter(object -> object.object().name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the stream does not use object " + name));
        try {
            if (!archive.objects().list(folder).contains(name)) {
                return found;
            }
        } catch (IOException e) {
            throw new IllegalStateException("the object store cannot be listed: " + e.getMessage(), e);
        }
        throw new IllegalStateException(
                "object " + name + " exists; if it is damaged beyond repair, remove it from the store first");
    }

    private void loseSlice(MappedObject object) {
        if (group.streams().get(stream.id()) != stream) {
            fail("the stream was deleted or replaced");
            return;
        }
        ByteWriter sequences = new ByteWriter(1024);
        // A rewrite may have saved the messages meanwhile.
        boolean mapped = object.equals(stream.archive().objects().get(object.last()));
        long sequence = object.first() - 1;
        try {
            for (int i = 0; mapped && i < MAX_LOST_PER_RECORD; i++) {
                sequence = stream.store().nextSequence(SubjectFilter.ALL, sequence + 1, object.last());
                if (sequence == 0) {
                    break;
                }
                sequences.varint(sequence);
                lost++;
            }
        } catch (StorageException e) {
            fail(e.getMessage());
            return;
        }
        if (sequences.length() == 0) {
            result.complete(lost);
            return;
        }
        group.propose(RecordType.MESSAGES_LOST, stream.id(), sequences.toBytes(), new Waiter() {
            @Override
            public void applied(ApplyResult outcome) {
                if (outcome == ApplyResult.Status.DONE) {
                    group.loop().execute(() -> loseSlice(object));
                } else {
                    fail("the stream takes no changes now");
                }
            }

            @Override
            public void unknown(Throwable cause) {
                fail(cause.getMessage());
            }
        });
    }

    private void fail(String reason) {
        result.completeExceptionally(new IllegalStateException(reason + "; repeat the request"));
    }
}
