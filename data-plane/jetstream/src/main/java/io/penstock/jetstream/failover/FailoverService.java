package io.penstock.jetstream.failover;

import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.failover.origin.CutFeeds;
import io.penstock.jetstream.failover.standby.FailoverMirror;
import io.penstock.jetstream.failover.standby.Urgency;
import io.penstock.jetstream.failover.wire.CutRequest;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.failover.wire.OriginState;
import io.penstock.jetstream.failover.wire.SuccessorPast;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import java.util.function.Consumer;

/** Passes each of the {@link FailoverRequests} to the origin or the standby that answers it. Called on the stream's loop. */
public final class FailoverService {
    private FailoverService() {}

    public static void answer(StreamLeader stream, byte[] body, Consumer<LetterReply> reply) {
        ByteReader in = new ByteReader(body);
        int kind = in.u8();
        in.skip(Long.BYTES);
        FailoverMirror mirror = stream.feature(FailoverMirror.class);
        // A standby has staged messages, and may be a successor whose promotion is not applied yet.
        CutFeeds feeds = StreamRole.of(stream.machine().config()).isStandby() ? null : stream.feature(CutFeeds.class);
        if (kind == FailoverRequests.COPY_NOW && mirror != null) {
            Urgency urgency = !in.hasMore() ? Urgency.HAND_OVER : in.bool() ? Urgency.KEEP : Urgency.STAGE;
            mirror.copyNow(urgency, error -> reply.accept(mirror.answerToSender(urgency, error)));
        } else if (kind == FailoverRequests.STATUS && mirror != null) {
            reply.accept(LetterReply.ok(mirror.status().encode()));
        } else if (kind == FailoverRequests.FINAL_CUT && mirror != null) {
            mirror.copyNow(
                    Urgency.PROMOTION,
                    error -> reply.accept(LetterReply.ok(mirror.status(error).encode())));
        } else if (kind == FailoverRequests.PAST) {
            reply.accept(SuccessorPast.answer(stream, in));
        } else if (MetadataFlag.SUSPENDED.isSet(stream.machine().config())) {
            // The control plane pauses the consumers of a deleted stream, and the copies must not inherit that.
            reply.accept(LetterReply.refused("stream " + stream.name() + " is deleted or suspended"));
        } else if (kind == FailoverRequests.ORIGIN_STATE && feeds != null) {
            reply.accept(LetterReply.ok(OriginState.of(stream).encode()));
        } else if (kind == FailoverRequests.CUT && feeds != null) {
            feeds.ask(CutRequest.read(in), reply);
        } else if (kind == FailoverRequests.PAGE && feeds != null) {
            feeds.page(in.text(), in.int64(), (int) in.varint(), in.varint(), in.varint(), reply);
        } else if (feeds == null) {
            reply.accept(LetterReply.refused(StreamRole.notAnOrigin(stream.name())));
        } else {
            reply.accept(LetterReply.refused("stream " + stream.name() + " is no failover mirror"));
        }
    }
}
