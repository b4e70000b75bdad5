package io.penstock.broker.leafnode;

import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.MessageHead;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Slice;
import java.nio.charset.StandardCharsets;

/** Writes messages in the protocol of leaf links: {@code LMSG} and {@code HMSG}. */
final class LeafEncoder {
    private static final byte[] PLAIN = "LMSG ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] WITH_HEADERS = "HMSG ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] ACK = "$JS.ACK.".getBytes(StandardCharsets.US_ASCII);

    private LeafEncoder() {}

    /** @param place by which the message's choices of queue groups name the link */
    static void write(Outbox outbox, Envelope message, Slice subject, int place, boolean takesHeaders) {
        Content content = message.content();
        Slice reply = message.replySlice();
        Slice shown = message.shownSlice();
        boolean hasHeaders = message.headersLength() > 0;
        boolean withHeaders = hasHeaders && takesHeaders;
        int queues = message.choices().length(place);
        Content.Form form = withHeaders ? Content.Form.WITH_HEADERS : Content.Form.PAYLOAD;
        if (content.hasTail() && withHeaders == hasHeaders && queues == 0 && shown.isEmpty()) {
            form = Content.Form.TAIL;
        }
        int head = subject.length() + reply.length() + shown.length() + queues + "+ @".length() + MessageHead.OVERHEAD;
        byte[] out = outbox.beginMessage(head, content, form);
        int p = MessageHead.copy(withHeaders ? WITH_HEADERS : PLAIN, out, outbox.position());
        p = MessageHead.writeToken(subject, out, p);
        if (form != Content.Form.TAIL) {
            if (queues > 0) {
                out[p++] = (byte) (reply.isEmpty() ? '|' : '+');
                out[p++] = ' ';
            }
            p = MessageHead.writeToken(reply, out, p);
            if (!shown.isEmpty() && reply.startsWith(ACK)) {
                // The subject that a message was stored under travels behind its acknowledgement subject.
                out[p - 1] = '@';
                p = MessageHead.writeToken(shown, out, p);
            }
            p = MessageHead.writeSizes(
                    content, withHeaders, out, message.choices().copyTo(out, p, place));
        }
        outbox.endMessage(p, content, form);
    }
}
