package io.penstock.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** One request as a conversation in the NATS protocol. It does no I/O and reads no clock. */
sealed interface Call permits PublishCall, FetchCall, AcksCall {
    /** Longer than the 12 s after which a node reports a silent leader. */
    Duration PATIENCE = Duration.ofSeconds(15);

    /** Returns the first operations. Their answers come to {@code reply}, or to it with a suffix in its last token. */
    ByteBuf begin(String reply);

    Step received(Received message);

    default Duration patience() {
        return PATIENCE;
    }

    /** What is answered when the call cannot go on. */
    default Step interrupted(Problem cause) {
        return cause;
    }

    /** What a client must know when its call has timed out. */
    String timeoutDetail();

    default long heldBytes() {
        return 0;
    }

    /** Encodes a PUB. The arguments have one character for each byte. */
    static String pub(String subject, String reply, String body) {
        return "PUB " + subject + " " + reply + " " + body.length() + "\r\n" + body + "\r\n";
    }

    static ByteBuf wire(String operations) {
        return Unpooled.wrappedBuffer(operations.getBytes(StandardCharsets.ISO_8859_1));
    }
}
