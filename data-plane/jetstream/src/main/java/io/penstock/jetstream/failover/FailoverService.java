package io.penstock.jetstream.failover;

import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerOrigin;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.storage.StreamState;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** The requests of a failover mirror and their answers. They travel as {@link LetterRequest}s. Called on the stream's loop. */
public final class FailoverService {
    private static final int CONSUMERS_PER_PAGE = 128;

    private static final int STATE = 'S';
    private static final int CONSUMERS = 'C';
    private static final int REMOVED = 'R';
    private static final int COPY_NOW = LetterRequest.ForFailover.COPY_NOW;
    private static final int GIVES_CUTS = 'G';
    private static final int CUT = 'K';
    private static final int PAGE = 'P';
    private static final int STATUS = 'T';
    private static final int FINAL_CUT = 'F';
    private static final int PAST = 'A';

    /** Release 0.4.0 also gives this answer to a request that it does not know. */
    private static final String NEW_LEADER = " has a new leader";

    private FailoverService() {}

    public static JsException notUpgraded() {
        return OwnError.CLUSTER_NOT_UPGRADED.raise("failover mirrors need all servers of the cluster to be upgraded");
    }

    /** Asks a mirror for a round. The answer follows its end. */
    public static LetterRequest copyNow() {
        return LetterRequest.ForFailover.copyNow();
    }

    /** As {@link #copyNow}, but a cut that would have to wait is only staged. The answer is then a {@link WaitingCut}. */
    static LetterRequest stage(boolean keep) {
        return request(begin(COPY_NOW, 0).bool(keep));
    }

    /** Asks a standby for its {@link StandbyStatus}. */
    public static LetterRequest status() {
        return request(begin(STATUS, 0));
    }

    /** Asks a standby for a cut that begins after this request. Its {@link StandbyStatus} has an error if that failed. */
    public static LetterRequest finalCut() {
        return request(begin(FINAL_CUT, 0));
    }

    /** Asks a promoted standby for its {@link SuccessorPast}. */
    public static LetterRequest past() {
        return request(begin(PAST, 0));
    }

    /** Asks for an {@link OriginState}, which only an origin that gives cuts sends. */
    static LetterRequest givesCuts() {
        return request(begin(GIVES_CUTS, 0));
    }

    /** Whether a refusal of {@link #givesCuts} shows that the origin's region is not upgraded. */
    static boolean isFromOlderRelease(LetterReply reply) {
        return reply.error().endsWith(NEW_LEADER)
                || reply.error().endsWith("is led by an earlier release")
                || reply.error().equals(notUpgraded().error().description());
    }

    /** Asks for a {@link CutAnswer}. */
    static LetterRequest cut(CutRequest request) {
        return request(request.write(begin(CUT, 0)));
    }

    /** Asks for the next {@link CutPage}s; they count from 0. An older origin sends only one. */
    static LetterRequest page(String standby, long cut, int number, int bytes, int pages) {
        return request(begin(PAGE, 0)
                .text(standby)
                .int64(cut)
                .varint(number)
                .varint(bytes)
                .varint(pages));
    }

    /** Asks for an {@link OriginState}. */
    static LetterRequest state(long knownLeader, long last) {
        return request(begin(STATE, knownLeader).varint(last));
    }

    /**
     * Asks for the durable consumers behind a name. The answer has each one's name, and its copy if it has changed since a
     * revision or has passed {@code lastBefore}. Then come an empty name and the page's last name, which is empty at the end.
     */
    static LetterRequest consumers(long leader, String after, long revision, long lastBefore, long last) {
        return request(begin(CONSUMERS, leader)
                .text(after)
                .int64(revision)
                .varint(lastBefore)
                .varint(last));
    }

    /** Asks which of these messages the origin has removed. The answer has its last sequence, and then those. */
    static LetterRequest removed(long leader, List<Long> sequences) {
        ByteWriter out = begin(REMOVED, leader);
        sequences.forEach(out::varint);
        return request(out);
    }

    private static ByteWriter begin(int kind, long leader) {
        return new ByteWriter(64).u8(kind).int64(leader);
    }

    private static LetterRequest request(ByteWriter body) {
        return new LetterRequest.ForFailover(body.toBytes());
    }

    public static void answer(StreamLeader stream, byte[] body, Consumer<LetterReply> reply) {
        ByteReader in = new ByteReader(body);
        int kind = in.u8();
        boolean sameLeader = in.int64() == stream.countedSince();
        FailoverMirror mirror = stream.feature(FailoverMirror.class);
        // A standby has staged messages, and may be a successor whose promotion is not applied yet.
        CutFeeds feeds = StreamRole.of(stream.machine().config()).isStandby() ? null : stream.feature(CutFeeds.class);
        if (kind == COPY_NOW && mirror != null) {
            Urgency urgency = !in.hasMore() ? Urgency.HAND_OVER : in.bool() ? Urgency.KEEP : Urgency.STAGE;
            mirror.copyNow(urgency, error -> reply.accept(mirror.answerToSender(urgency, error)));
        } else if (kind == STATUS && mirror != null) {
            reply.accept(LetterReply.ok(mirror.status().encode()));
        } else if (kind == FINAL_CUT && mirror != null) {
            mirror.copyNow(
                    Urgency.PROMOTION,
                    error -> reply.accept(LetterReply.ok(mirror.status(error).encode())));
        } else if (kind == PAST) {
            reply.accept(SuccessorPast.answer(stream));
        } else if (MetadataFlag.SUSPENDED.isSet(stream.machine().config())) {
            // The control plane pauses the consumers of a deleted stream, and the copies must not inherit that.
            reply.accept(LetterReply.refused("stream " + stream.name() + " is deleted or suspended"));
        } else if (kind == GIVES_CUTS && feeds != null) {
            reply.accept(LetterReply.ok(stateOf(stream, true, Long.MAX_VALUE).encode()));
        } else if (kind == CUT && feeds != null) {
            feeds.ask(CutRequest.read(in), reply);
        } else if (kind == PAGE && feeds != null) {
            feeds.page(in.text(), in.int64(), (int) in.varint(), in.varint(), in.hasMore() ? in.varint() : 1, reply);
        } else if (kind == STATE) {
            reply.accept(LetterReply.ok(stateOf(stream, sameLeader, in.varint()).encode()));
        } else if (kind == CONSUMERS && sameLeader) {
            reply.accept(LetterReply.ok(page(stream, in.text(), in.int64(), in.varint(), in.varint())));
        } else if (kind == REMOVED && sameLeader) {
            reply.accept(LetterReply.ok(removedOf(stream.machine(), in)));
        } else {
            reply.accept(LetterReply.refused("stream " + stream.name() + NEW_LEADER));
        }
    }

    private static OriginState stateOf(StreamLeader stream, boolean sameLeader, long last) {
        StreamMachine machine = stream.machine();
        StreamState state = machine.store().state();
        long ahead = last >= state.lastSequence() ? 0 : machine.store().pendingWithoutScan(SubjectFilter.ALL, last + 1);
        long first = state.messages() == 0 ? state.lastSequence() + 1 : state.firstSequence();
        return new OriginState(
                stream.identity(),
                stream.identitySince(),
                SkippedSequences.of(machine.config()),
                stream.countedSince(),
                stream.ledConsumers().untrackedDurables().isEmpty()
                        ? machine.consumerTable().revision()
                        : OriginState.UNKNOWN,
                machine.config().retention() != RetentionPolicy.LIMITS,
                Failover.isBucket(machine.config()),
                machine.lost().count() > 0 ? 0 : first,
                state.lastSequence(),
                Math.max(0, state.messages() - (ahead < 0 ? state.lastSequence() - last : ahead)),
                sameLeader ? List.of() : machine.features().positions().all());
    }

    private static byte[] page(StreamLeader stream, String after, long revision, long lastBefore, long last) {
        StreamMachine machine = stream.machine();
        ConsumerTable table = machine.consumerTable();
        ByteWriter out = new ByteWriter(1024);
        String end = after;
        for (ConsumerState consumer : table.after(after, CONSUMERS_PER_PAGE)) {
            if (out.length() >= LetterRequest.MOST_BYTES) {
                break;
            }
            end = consumer.name();
            if (!consumer.config().durableName().isEmpty()) {
                boolean changed = !machine.isStarting(end)
                        && (table.changedSince(end, revision)
                                || consumer.deliveredStream() > lastBefore
                                || !machine.tracks(consumer));
                out.text(end).bool(changed);
                if (changed) {
                    copyOf(stream, consumer, last).write(out);
                }
            }
        }
        return out.text("").text(table.after(end, 1).isEmpty() ? "" : end).toBytes();
    }

    private static ConsumerCopy copyOf(StreamLeader stream, ConsumerState consumer, long last) {
        boolean tracked = stream.machine().tracks(consumer);
        String name =
                consumer.origin() == null ? stream.name() : consumer.origin().streamName();
        // The leader's own state has its deadlines by this node's steady clock.
        return ConsumerCopy.of(
                tracked ? consumer : stream.consumer(consumer.name()).live(),
                new ConsumerOrigin(name, stream.identity()),
                last,
                stream.machine().config().retention() != RetentionPolicy.LIMITS,
                tracked);
    }

    /** The mirror keeps a message that the origin has lost to damage. */
    private static byte[] removedOf(StreamMachine machine, ByteReader in) {
        LongPredicate lost = machine.lost().mayContain();
        ByteWriter out = new ByteWriter(256).varint(machine.store().state().lastSequence());
        while (in.hasMore()) {
            long sequence = in.varint();
            if (machine.store().nextSequence(SubjectFilter.ALL, sequence, sequence) == 0 && !lost.test(sequence)) {
                out.varint(sequence);
            }
        }
        return out.toBytes();
    }
}
