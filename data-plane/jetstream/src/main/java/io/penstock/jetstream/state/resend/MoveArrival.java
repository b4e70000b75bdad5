package io.penstock.jetstream.state.resend;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/**
 * The direct publishes that a move's target has stored and that its source may still forward. A new leader recognises
 * duplicates by them. The state follows the log, and no checkpoint saves it.
 *
 * <p>A change is the body of an {@code UNFENCE} record: version 0, a step, and a publish's hash.
 * That version lifts no fence. A record without a step ends the tracking.
 */
public final class MoveArrival {

    public enum Step {
        /** A direct publish that the source will not forward went ahead. The hash is 0. */
        OVERTAKEN(0),
        /** A direct publish went ahead of its forwarded copy. */
        STORED(1),
        /** The forwarded copy of such a publish arrived. */
        MATCHED(2);

        private final int code;

        Step(int code) {
            this.code = code;
        }

        static Step of(int code) {
            for (Step step : values()) {
                if (step.code == code) {
                    return step;
                }
            }
            throw new IllegalStateException("unknown step " + code + " of a move: written by a newer version");
        }

        public byte[] encode(long hash) {
            return new ByteWriter(10).varint(0).u8(code).int64(hash).toBytes();
        }
    }

    private final long time;
    private final Map<Long, Integer> unmatched = new HashMap<>();
    private boolean overtaken;

    public MoveArrival(long time) {
        this.time = time;
    }

    public static byte[] encodeEnd() {
        return new byte[] {0};
    }

    /** @param in after the version */
    public void apply(ByteReader in) {
        Step step = Step.of(in.u8());
        overtaken = true;
        switch (step) {
            case OVERTAKEN -> {}
            case STORED -> unmatched.merge(in.int64(), 1, Integer::sum);
            case MATCHED -> unmatched.computeIfPresent(in.int64(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /** The time of the import's last record. */
    public long time() {
        return time;
    }

    /** Whether any direct publish went ahead of forwarded ones. */
    public boolean overtaken() {
        return overtaken;
    }

    /** The number of stored publishes by hash. */
    public Map<Long, Integer> unmatched() {
        return Collections.unmodifiableMap(unmatched);
    }
}
