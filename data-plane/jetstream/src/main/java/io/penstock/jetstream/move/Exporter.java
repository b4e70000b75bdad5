package io.penstock.jetstream.move;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.repair.Copies;
import io.penstock.jetstream.repair.Succession;
import io.penstock.jetstream.state.ByteReader;
import io.penstock.jetstream.state.ByteWriter;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamCopy;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.storage.StorageException;
import io.penstock.storage.store.StoreTransfer.Purpose;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Answers what other nodes ask of this one's replicas. For a stream that moves, this is the side that has it: hands out messages while it serves, fences it when the other side has nearly
 * all, and hands out the rest. Owned by the loop.
 *
 * <pre>
 *   question | group | generation or stream id | number | file or nothing
 * </pre>
 */
public final class Exporter {
    /** The messages behind the number. */
    static final int MESSAGES = 1;
    /** Fences the stream; the number is the version of the assignment that moves it. Answered once that is committed. */
    static final int FENCE = 2;
    /** What is to be known beside the messages of a stream that is fenced. */
    static final int REST = 3;

    /** Makes a checkpoint that contains everything up to the number, and describes the stream of this id in it. */
    public static final int DESCRIBE = 4;
    /** A piece of a file that was described, from the number on; the file's name stands behind it. */
    public static final int READ = 5;
    /** What the streams came to at the entry of the number. */
    public static final int CHECKED = 6;
    /** The stream of this id differs: fetch it. */
    public static final int REPAIR = 7;

    /** Whether the stream is at work in the group it moved to, and hears what is published. */
    static final int ARRIVED = 8;
    /** Publishes the leader of the group before heard; they stand behind the file. */
    static final int PASS_ON = 9;

    /** The ids of the streams that wait for a copy here. */
    public static final int WANTED = 10;

    /** Which messages of the stream of this id are damaged here; the sequences in question follow the file. */
    public static final int DAMAGED = 11;

    private final GroupHost host;

    public Exporter(GroupHost host) {
        this.host = host;
    }

    public static byte[] question(int question, String group, long generation, long number) {
        return question(question, group, generation, number, "");
    }

    public static byte[] question(int question, String group, long generation, long number, String file) {
        return new ByteWriter(64)
                .u8(question)
                .text(group)
                .varint(generation)
                .varint(number)
                .text(file)
                .toBytes();
    }

    /** Answers a question; fails when this node does not lead the stream. */
    public CompletionStage<byte[]> answer(byte[] request) {
        ByteReader in = new ByteReader(request);
        int question = in.u8();
        String group = in.text();
        long generation = in.varint();
        long number = in.varint();
        String file = in.hasMore() ? in.text() : "";
        HostedGroup engine = host.assignedEngine(group);
        if (question == DAMAGED && engine != null) {
            return engine.repairs().losses().answer(generation, in);
        }
        if ((question >= DESCRIBE && question <= REPAIR) || question == WANTED) {
            return engine == null
                    ? failed("has no replica of group " + group)
                    : mending(engine, question, generation, number, file);
        }
        StreamMachine stream =
                engine == null || !engine.leading() ? null : engine.streams().byGeneration(generation);
        StreamLeader runtime = stream == null ? null : engine.led(stream.id());
        if (question == PASS_ON) {
            return CompletableFuture.completedFuture(passOn(runtime, in));
        }
        if (runtime == null || stream.failure() != null) {
            return failed("does not lead that stream of group " + group);
        }
        return switch (question) {
            case MESSAGES -> messages(stream, number);
            case FENCE -> fence(runtime, number);
            case REST -> rest(runtime);
            case ARRIVED -> CompletableFuture.completedFuture(new byte[0]);
            default -> failed("unknown question " + question);
        };
    }

    /** Fails at a damaged message; the other side asks again, and by then it is repaired or recorded as lost. */
    private static CompletionStage<byte[]> messages(StreamMachine stream, long after) {
        try {
            return CompletableFuture.completedFuture(StreamCopy.messages(stream, after));
        } catch (StorageException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletionStage<byte[]> mending(
            HostedGroup engine, int question, long id, long number, String file) {
        Copies copies = engine.repairs().copies();
        if (question == CHECKED) {
            return engine.repairs().result(number);
        }
        if (question == WANTED) {
            return CompletableFuture.completedFuture(
                    Succession.answer(engine.repairs().wanted()));
        }
        if (question == REPAIR) {
            engine.repairs().want(id, Purpose.REPLACE, "differs from the other replicas");
            return CompletableFuture.completedFuture(new byte[0]);
        }
        if (copies == null || !engine.leading() || engine.streams().repairing(id)) {
            return failed("has no sound copy to give");
        }
        try {
            return question == DESCRIBE
                    ? copies.describe(id, number)
                    : CompletableFuture.completedFuture(copies.read(file, number));
        } catch (IOException | StorageException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletionStage<byte[]> failed(String why) {
        return CompletableFuture.failedFuture(new IllegalStateException("this node " + why));
    }

    /** Refuses for certain when nobody here takes it, so that it can be passed to another. */
    private static byte[] passOn(StreamLeader stream, ByteReader in) {
        if (stream == null) {
            return new byte[] {0};
        }
        stream.passedOn(in);
        return new byte[] {PublishForwarder.TAKEN};
    }

    private static CompletionStage<byte[]> rest(StreamLeader stream) {
        if (stream.machine().phase() != Phase.FENCED) {
            return failed("stream " + stream.name() + " is not fenced");
        }
        stream.overlaps();
        return CompletableFuture.completedFuture(StreamCopy.rest(stream.machine()));
    }

    private CompletionStage<byte[]> fence(StreamLeader stream, long version) {
        StreamAssignment assignment = host.assignments().get(stream.account().name(), stream.name());
        if (assignment == null
                || assignment.generation() != stream.machine().generation()
                || assignment.version() != version
                || assignment.target().isEmpty()) {
            return failed("knows of no such move of " + stream.name());
        }
        CompletableFuture<byte[]> done = new CompletableFuture<>();
        stream.fence(version, done);
        return done;
    }
}
