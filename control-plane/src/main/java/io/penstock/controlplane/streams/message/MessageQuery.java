package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.platform.web.TimeText;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.core.MultivaluedMap;
import java.time.Instant;

/**
 * The query parameters that choose messages of a stream.
 *
 * @param startTime null when the start is {@code startSeq}
 */
record MessageQuery(String subject, MessageFilter filter, boolean lastPerSubject, long startSeq, Instant startTime) {
    /** The broker keeps times as nanoseconds in 64 bits. */
    private static final Instant LATEST = Instant.parse("2262-01-01T00:00:00Z");

    static MessageQuery of(MultivaluedMap<String, String> query, Decoder decoder) {
        String subject = query.getFirst("subject");
        String seq = query.getFirst("start_seq");
        String time = query.getFirst("start_time");
        if (seq != null && time != null) {
            throw ProblemException.invalidQuery("start_time", "give `start_time` or `start_seq`, not both");
        }
        return new MessageQuery(
                subject == null || subject.isBlank() ? ">" : subject.strip(),
                new MessageFilter(query.getFirst("text"), query.getFirst("expression"), decoder),
                flag(query.getFirst("last_per_subject")),
                seq == null ? 0 : MessageResource.number("start_seq", seq, 0, Long.MAX_VALUE),
                time == null ? null : time(time));
    }

    Browser.Query on(String account, String stream, int preview) {
        return new Browser.Query(account, stream, subject, preview, filter, lastPerSubject, filter.decoder());
    }

    private static boolean flag(String given) {
        if (given != null && !"true".equals(given) && !"false".equals(given)) {
            throw ProblemException.invalidQuery("last_per_subject", "true or false");
        }
        return "true".equals(given);
    }

    private static Instant time(String given) {
        Instant time =
                TimeText.inQuery(given).orElseThrow(() -> ProblemException.invalidQuery("start_time", TimeText.RULE));
        return time.isAfter(LATEST) ? LATEST : time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time;
    }
}
