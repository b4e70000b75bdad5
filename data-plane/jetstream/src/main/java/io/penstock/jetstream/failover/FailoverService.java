package io.penstock.jetstream.failover;

import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.function.Consumer;

/** The requests of a failover mirror and their answers. They travel as {@link LetterRequest}s. Called on the stream's loop. */
public final class FailoverService {
    private static final int COPY_NOW = LetterRequest.ForFailover.COPY_NOW;
    private static final int ORIGIN_STATE = 'G';
    private static final int CUT = 'K';
    private static final int PAGE = 'P';
    private static final int STATUS = 'T';
    private static final int FINAL_CUT = 'F';
    private static final int PAST = 'A';

    private FailoverService() {}

    /** Asks a mirror for a round. The answer follows its end. */
    public static LetterRequest copyNow() {
        return LetterRequest.ForFailover.copyNow();
    }

    /** As {@link #copyNow}, but a cut that would have to wait is only staged. The answer is then a {@link WaitingCut}. */
    static LetterRequest stage(boolean keep) {
        return request(begin(COPY_NOW).bool(keep));
    }

    /** Asks a standby for its {@link StandbyStatus}. */
    public static LetterRequest status() {
        return request(begin(STATUS));
    }

    /** Asks a standby for a cut that begins after this request. Its {@link StandbyStatus} has an error if that failed. */
    public static LetterRequest finalCut() {
        return request(begin(FINAL_CUT));
    }

    /** Asks a promoted standby for its {@link SuccessorPast}. */
    public static LetterRequest past() {
        return request(begin(PAST));
    }

    /** Asks for an {@link OriginState}. */
    static LetterRequest originState() {
        return request(begin(ORIGIN_STATE));
    }

    /** Asks for a {@link CutAnswer}. */
    static LetterRequest cut(CutRequest request) {
        return request(request.write(begin(CUT)));
    }

    /** Asks for the next {@link CutPage}s; they count from 0. */
    static LetterRequest page(String standby, long cut, int number, int bytes, int pages) {
        return request(begin(PAGE)
                .text(standby)
                .int64(cut)
                .varint(number)
                .varint(bytes)
                .varint(pages));
    }

    /** Eight unused bytes follow the kind. */
    private static ByteWriter begin(int kind) {
        return new ByteWriter(64).u8(kind).int64(0);
    }

    private static LetterRequest request(ByteWriter body) {
        return new LetterRequest.ForFailover(body.toBytes());
    }

    public static void answer(StreamLeader stream, byte[] body, Consumer<LetterReply> reply) {
        ByteReader in = new ByteReader(body);
        int kind = in.u8();
        in.skip(Long.BYTES);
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
        } else if (kind == ORIGIN_STATE && feeds != null) {
            reply.accept(LetterReply.ok(OriginState.of(stream).encode()));
        } else if (kind == CUT && feeds != null) {
            feeds.ask(CutRequest.read(in), reply);
        } else if (kind == PAGE && feeds != null) {
            feeds.page(in.text(), in.int64(), (int) in.varint(), in.varint(), in.varint(), reply);
        } else if (feeds == null) {
            reply.accept(LetterReply.refused(StreamRole.notAnOrigin(stream.name())));
        } else {
            reply.accept(LetterReply.refused("stream " + stream.name() + " is no failover mirror"));
        }
    }
}
