package io.penstock.broker.client;

import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.MessageHead;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Outbox;
import io.penstock.broker.transport.Slice;

/** Writes messages in the client protocol: {@code MSG} and {@code HMSG}. */
final class ClientEncoder {

    private ClientEncoder() {}

    /** @param takesHeaders whether the client has agreed to header blocks */
    static void write(Outbox outbox, Envelope message, Slice subject, byte[] sidField, boolean takesHeaders) {
        Content content = message.content();
        boolean hasHeaders = !content.headers().isEmpty();
        boolean withHeaders = hasHeaders && takesHeaders;
        Content.Form form = withHeaders ? Content.Form.WITH_HEADERS : Content.Form.PAYLOAD;
        if (content.hasTail() && withHeaders == hasHeaders) {
            form = Content.Form.TAIL;
        }
        int head = subject.length() + sidField.length + message.replySlice().length() + MessageHead.OVERHEAD;
        byte[] out = outbox.beginMessage(head, content, form);
        int p = outbox.position();
        if (withHeaders) {
            out[p++] = 'H';
        }
        out[p] = 'M';
        out[p + 1] = 'S';
        out[p + 2] = 'G';
        out[p + 3] = ' ';
        p = MessageHead.copy(sidField, out, subject.copyTo(out, p + 4));
        if (form != Content.Form.TAIL) {
            p = MessageHead.writeToken(message.replySlice(), out, p);
            p = MessageHead.writeSizes(content, withHeaders, out, p);
        }
        outbox.endMessage(p, content, form);
    }
}
