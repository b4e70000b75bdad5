package io.penstock.jetstream.failover.wire;

import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.protocol.binary.ByteWriter;

/** Writes the requests to an origin or a standby. They travel as {@link LetterRequest}s, and {@code FailoverService} answers them. */
public final class FailoverRequests {
    public static final int COPY_NOW = LetterRequest.ForFailover.COPY_NOW;
    public static final int ORIGIN_STATE = 'G';
    public static final int CUT = 'K';
    public static final int PAGE = 'P';
    public static final int STATUS = 'T';
    public static final int FINAL_CUT = 'F';
    public static final int PAST = 'A';

    private FailoverRequests() {}

    /** Asks a mirror for a round. The answer follows its end. */
    public static LetterRequest copyNow() {
        return LetterRequest.ForFailover.copyNow();
    }

    /** As {@link #copyNow}, but a cut that would have to wait is only staged. The answer is then a {@code WaitingCut}. */
    public static LetterRequest stage(boolean keep) {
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

    /** Asks a promoted standby for its {@link SuccessorPast}, and which of the asking stream's erased messages it has. */
    public static LetterRequest past(Erasures erasures) {
        ByteWriter body = begin(PAST);
        erasures.forEach(body::varint);
        return request(body);
    }

    /** Asks for an {@link OriginState}. */
    public static LetterRequest originState() {
        return request(begin(ORIGIN_STATE));
    }

    /** Asks for a {@link CutAnswer}. */
    public static LetterRequest cut(CutRequest request) {
        return request(request.write(begin(CUT)));
    }

    /** Asks for the next {@link CutPage}s; they count from 0. */
    public static LetterRequest page(String standby, long cut, int number, int bytes, int pages) {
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
}
