package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;

/** A stream as the metadata stores it. */
final class StreamEntry {
    /** The entry, its parsed configuration without texts, and its nodes in the indexes. */
    private static final int ENTRY_BYTES = 700;

    /** A level of the subject tree. */
    private static final int TOKEN_BYTES = 200;

    private final StreamAssignment assignment;
    private final byte[] json;
    private final MetaState.Move move;

    /**
     * @param json the configuration as the log has it
     * @param move null when the stream stays
     */
    StreamEntry(StreamAssignment assignment, byte[] json, MetaState.Move move) {
        this.assignment = assignment;
        this.json = json;
        this.move = move;
    }

    StreamAssignment assignment() {
        return assignment;
    }

    byte[] json() {
        return json;
    }

    MetaState.Move move() {
        return move;
    }

    StreamConfig desired() {
        return move == null ? assignment.config() : move.desired();
    }

    /** An estimate of its heap. The texts of its configuration are there twice, as JSON and parsed. */
    long memoryBytes() {
        long tokens = assignment.config().subjects().stream()
                .mapToLong(subject -> 1 + subject.chars().filter(c -> c == '.').count())
                .sum();
        return ENTRY_BYTES + 2L * json.length + TOKEN_BYTES * tokens;
    }

    /** Its group, and the one it moves to. */
    List<String> groups() {
        return move == null ? List.of(assignment.group()) : List.of(assignment.group(), assignment.target());
    }
}
