package io.penstock.jetstream.sourcing;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.text.FirstStored;
import java.util.List;

/**
 * Recognises the messages that a copy got from its origin before a failover, when they are published again afterwards.
 * Guarded by its {@link Session}.
 */
final class CopiedBefore {
    private static final int USUAL_HEADER_BYTES = 1_024;

    private final List<SourcePosition> left;
    private final byte[] usual;

    private CopiedBefore(List<SourcePosition> left) {
        this.left = left;
        this.usual = left.isEmpty() ? Headers.NONE : new byte[USUAL_HEADER_BYTES];
    }

    /** A standby must have every message of its origin. */
    static CopiedBefore of(StreamMachine copy, Source source) {
        return new CopiedBefore(
                StreamRole.of(copy.config()).isStandby()
                        ? List.of()
                        : copy.features().positions().left(source.key()));
    }

    boolean includes(InboundMessage message) {
        int length = message.headersLength();
        if (left.isEmpty() || length == 0) {
            return false;
        }
        byte[] headers = length <= usual.length ? usual : new byte[length];
        message.copyHeaders(headers, 0);
        String value = Headers.value(headers, 0, length, FirstStored.HEADER);
        return value != null && FirstStored.parse(value).filter(this::wasCopied).isPresent();
    }

    /** The time counts too, because an origin that was rolled back has used its sequences again. */
    private boolean wasCopied(FirstStored first) {
        return left.stream()
                .anyMatch(last -> last.identity().equals(first.identity())
                        && last.sequence() >= first.sequence()
                        && last.time() >= first.timeNanos());
    }
}
