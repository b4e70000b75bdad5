package io.penstock.controlplane.delivery.consumer;

import io.penstock.support.problem.ProblemException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;

/** Where a consumer is moved to. */
sealed interface MoveTarget {
    /** The highest sequence that a snapshot can hold. */
    long MAX_SEQUENCE = Long.MAX_VALUE / 2;

    record Sequence(long seq) implements MoveTarget {}

    record Time(Instant time) implements MoveTarget {}

    enum Place implements MoveTarget {
        START,
        END,
        FIRST_UNACKNOWLEDGED
    }

    /** Reads the fields of a request, each of which may be null. */
    static MoveTarget of(String seq, Instant time, String to) {
        if (Stream.<Object>of(seq, time, to).filter(Objects::nonNull).count() > 1) {
            throw ProblemException.invalid(
                    to == null ? "time" : "to", "exclusive", "give only one of seq, time and to");
        }
        if (time != null) {
            return new Time(time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time);
        }
        if (to != null) {
            return to.equals("start") ? Place.START : Place.END;
        }
        BigInteger number = seq == null ? BigInteger.ZERO : new BigInteger(seq);
        if (number.compareTo(BigInteger.valueOf(MAX_SEQUENCE)) > 0) {
            throw ProblemException.invalid("seq", "range", "at most " + MAX_SEQUENCE);
        }
        return number.signum() == 0 ? Place.FIRST_UNACKNOWLEDGED : new Sequence(number.longValue());
    }
}
