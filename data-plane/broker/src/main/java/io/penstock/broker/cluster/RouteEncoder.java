package io.penstock.broker.cluster;

import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.MessageHead;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Outbox;
import java.nio.charset.StandardCharsets;

/** Writes messages in the route protocol: {@code RMSG} and {@code HMSG}. */
final class RouteEncoder {

    private RouteEncoder() {}

    /**
     * @param withAccount false on a route that carries one account only
     * @param place the other node's place in the message's delivery plan
     */
    static void write(Outbox outbox, Envelope message, boolean withAccount, int place) {
        Content content = message.content();
        boolean asItCame = content.hasTail()
                && message.shownSlice().isEmpty()
                && message.choices().length(place) == 0;
        Content.Form form = asItCame ? Content.Form.TAIL : Content.Form.WITH_HEADERS;
        byte[] out = outbox.beginMessage(headLength(message, place), content, form);
        int p = writeSubject(message, withAccount, out, outbox.position());
        outbox.endMessage(asItCame ? p : writeArguments(message, place, out, p), content, form);
    }

    /** The head of a message without its line end, for the trace. */
    static String head(Envelope message, boolean withAccount, int place) {
        byte[] out = new byte[headLength(message, place)];
        int end = writeArguments(message, place, out, writeSubject(message, withAccount, out, 0));
        return new String(out, 0, end - 2, StandardCharsets.ISO_8859_1);
    }

    private static int headLength(Envelope message, int place) {
        return message.account().routePrefix().length
                + message.subjectSlice().length()
                + message.shownSlice().length()
                + message.replySlice().length()
                + message.choices().length(place)
                + "=  + ".length()
                + MessageHead.OVERHEAD;
    }

    private static int writeSubject(Envelope message, boolean withAccount, byte[] out, int at) {
        out[at] = (byte) (message.headersLength() > 0 ? 'H' : 'R');
        out[at + 1] = 'M';
        out[at + 2] = 'S';
        out[at + 3] = 'G';
        out[at + 4] = ' ';
        int p = withAccount ? MessageHead.copy(message.account().routePrefix(), out, at + 5) : at + 5;
        return MessageHead.writeToken(message.subjectSlice(), out, p);
    }

    private static int writeArguments(Envelope message, int place, byte[] out, int at) {
        int p = at;
        if (!message.shownSlice().isEmpty()) {
            out[p++] = '=';
            out[p++] = ' ';
            p = MessageHead.writeToken(message.shownSlice(), out, p);
        }
        if (message.choices().length(place) > 0) {
            out[p++] = (byte) (message.replySlice().isEmpty() ? '|' : '+');
            out[p++] = ' ';
        }
        p = MessageHead.writeToken(message.replySlice(), out, p);
        p = message.choices().copyTo(out, p, place);
        return MessageHead.writeSizes(message.content(), message.headersLength() > 0, out, p);
    }
}
