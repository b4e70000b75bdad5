package io.penstock.jetstream.consumer;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerOps;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;

/**
 * Has the consumers of one stream forget the messages that they gave up at {@code max_deliver}, once these have left the
 * stream. It passes over all consumers in slices: when the leader starts, and after removals. Owned by the loop.
 */
final class GivenUpSweep {
    private static final long CHECK_NANOS = 1_000_000_000L;

    /** The next pass waits so long for each consumer and message that the last one left as it was. */
    private static final long REST_NANOS = 100_000L;

    private static final int MESSAGES_PER_SLICE = 4_096;
    private static final int CONSUMERS_PER_SLICE = 128;

    private final ConsumerContext context;
    private final StreamMachine machine;
    private final ActiveConsumers active;
    private final Standby standby;

    private boolean running;
    private GroupLoop.Timer timer;
    private Pass pass;

    /** Whether messages were removed since the last pass began. */
    private boolean due;

    private long restUntil = Long.MIN_VALUE;

    /** The rest ends early if the stream has lost half of what it held after the last pass. */
    private long messagesAtRest;

    GivenUpSweep(ConsumerContext context, ActiveConsumers active, Standby standby) {
        this.context = context;
        this.machine = context.machine();
        this.active = active;
        this.standby = standby;
    }

    void start() {
        running = true;
        if (machine.consumerTable().anyGivenUp()) {
            removed();
        }
    }

    void stop() {
        running = false;
        pass = null;
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    void removed() {
        due = true;
        if (timer == null && pass == null && running && machine.consumerTable().size() > 0) {
            timer = context.loop().schedule(CHECK_NANOS, this::check);
        }
    }

    private void check() {
        timer = null;
        if (!machine.consumerTable().anyGivenUp() && !active.anyGivenUp()) {
            return;
        }
        boolean rests =
                context.loop().steady() < restUntil && machine.store().state().messages() > messagesAtRest / 2;
        if (rests || machine.failure() != null || !context.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            removed();
            return;
        }
        due = false;
        pass = new Pass();
        context.account().inSlices(pass::slice);
    }

    private final class Pass implements Waiter {
        /** The consumers up to this name are done. */
        private String after = "";

        /** The consumer and the range of the present slice. */
        private int id;

        private long from;
        private long to;
        private long kept;

        /** Returns whether to call it again. */
        boolean slice() {
            if (!equals(pass)) {
                return false;
            }
            List<ConsumerState> page = machine.consumerTable().after(after, CONSUMERS_PER_SLICE);
            for (ConsumerState logged : page) {
                ConsumerState live = live(logged);
                if (logged.givenUpCount() + live.givenUpCount() > 0 && !standby.covers(logged)) {
                    return forget(logged, live);
                }
                after = logged.name();
                kept++;
            }
            if (page.isEmpty()) {
                end();
            }
            return !page.isEmpty();
        }

        private boolean forget(ConsumerState logged, ConsumerState live) {
            from = logged.id() == id ? to + 1 : 0;
            id = logged.id();
            to = Math.min(sliceEnd(logged), sliceEnd(live));
            if (to == Long.MAX_VALUE) {
                after = logged.name();
            }
            if (logged.givenUpFrom(from).takeWhile(sequence -> sequence <= to).allMatch(this::isStored)) {
                forgetOnLeader();
                return true;
            }
            ByteWriter body = new ByteWriter(48).varint(id).varint(logged.epoch());
            byte[] record = body.u8(ConsumerOps.FORGET).varint(from).varint(to).toBytes();
            if (!machine.isVolatile()) {
                context.group().propose(RecordType.CONSUMER_OPS, machine.id(), record, this);
                return false;
            }
            machine.consumerOps(new ByteReader(record), context.loop().now());
            context.group().streams().storedBytes().changed(machine);
            forgetOnLeader();
            return true;
        }

        private long sliceEnd(ConsumerState consumer) {
            return consumer.givenUpFrom(from)
                    .skip(MESSAGES_PER_SLICE)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        }

        private boolean isStored(long sequence) {
            return machine.store().nextSequence(SubjectFilter.ALL, sequence, sequence) != 0;
        }

        private void forgetOnLeader() {
            ConsumerState logged = machine.consumerTable().get(id);
            if (logged == null) {
                return;
            }
            ConsumerLeader leader = active.get(logged.name());
            if (leader != null) {
                leader.forgetGone(from, to);
            }
            kept += to == Long.MAX_VALUE ? live(logged).givenUpCount() : 0;
        }

        private ConsumerState live(ConsumerState logged) {
            ConsumerLeader leader = active.get(logged.name());
            return leader == null ? logged : leader.live();
        }

        @Override
        public void applied(ApplyResult result) {
            if (result != ApplyResult.Status.DONE) {
                unknown(null);
            } else if (equals(pass)) {
                context.account().inSlices(() -> {
                    if (equals(pass)) {
                        forgetOnLeader();
                        context.account().inSlices(this::slice);
                    }
                    return false;
                });
            }
        }

        @Override
        public void unknown(Throwable cause) {
            if (equals(pass)) {
                due = true;
                end();
            }
        }

        private void end() {
            pass = null;
            restUntil = context.loop().steady() + kept * REST_NANOS;
            messagesAtRest = machine.store().state().messages();
            if (due) {
                removed();
            }
        }
    }
}
