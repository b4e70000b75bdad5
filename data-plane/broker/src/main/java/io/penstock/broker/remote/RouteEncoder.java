package io.penstock.broker.remote;

import io.penstock.broker.route.WireName;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.Interest;
import io.penstock.broker.routing.MessageHead;
import io.penstock.broker.routing.QueueRelay;
import io.penstock.broker.transport.Content;
import io.penstock.broker.transport.Outbox;
import java.nio.charset.StandardCharsets;

/** Writes messages and interest in the protocol of routes and gateways. */
public final class RouteEncoder {

    private RouteEncoder() {}

    /**
     * Writes a message in lines that the other server accepts. A longer line would end the connection for all accounts.
     *
     * @param withAccount false on a route that carries one account only
     * @param tagged whether to name the gateway or the leaf link that the message came by
     * @param place the other node's place in the message's delivery plan
     * @return false if its subjects alone are too long, and nothing is written
     */
    public static boolean write(
            Outbox outbox, Envelope message, boolean withAccount, boolean tagged, int place, int maxControlLine) {
        long line = (long) maxControlLine * Greeting.LINE_FACTOR;
        int head = headLength(message, place);
        if (head <= line) {
            writeLine(outbox, message, withAccount, tagged, place, head);
            return true;
        }
        if (head - message.choices().length(place) > line / 2) {
            return false;
        }
        boolean onlyTraced = message.trace() != null && message.trace().isOnly();
        message.choices().inParts(place, (int) (line / 4), part -> {
            if (part == place || !onlyTraced) {
                writeLine(outbox, message, withAccount, tagged, part, headLength(message, part));
            }
        });
        return true;
    }

    private static void writeLine(
            Outbox outbox, Envelope message, boolean withAccount, boolean tagged, int place, int head) {
        Content content = message.content();
        boolean asItCame = content.hasTail()
                && message.shownSlice().isEmpty()
                && message.choices().length(place) == 0
                && !AuthorityMark.isNeeded(message);
        Content.Form form = asItCame ? Content.Form.TAIL : Content.Form.WITH_HEADERS;
        byte[] out = outbox.beginMessage(head, content, form);
        int at = tagged ? writeTaggedVerb(message, out, outbox.position()) : writeVerb(message, out, outbox.position());
        int p = writeSubject(message, withAccount, out, at);
        outbox.endMessage(
                asItCame ? p : writeArguments(message, place, AuthorityMark.isNeeded(message), out, p), content, form);
    }

    /** The line that tells a weight, without its line end. */
    public static String interest(Interest interest, int weight, boolean withAccount) {
        String tag = InterestTag.of(interest);
        StringBuilder line = new StringBuilder(tag == null ? "RS" : "LS").append(weight == 0 ? "- " : "+ ");
        if (tag != null) {
            line.append(tag).append(' ');
        }
        if (withAccount) {
            line.append(WireName.encode(interest.account())).append(' ');
        }
        line.append(interest.pattern());
        if (interest.queue() != null) {
            line.append(' ').append(interest.queue());
            if (weight > 0) {
                line.append(' ').append(weight);
            }
        }
        return line.toString();
    }

    /** The head of a message without its line end, for the trace. */
    static String head(Envelope message, boolean withAccount, int place) {
        byte[] out = new byte[headLength(message, place)];
        int end = writeArguments(
                message, place, false, out, writeSubject(message, withAccount, out, writeVerb(message, out, 0)));
        return new String(out, 0, end - 2, StandardCharsets.ISO_8859_1);
    }

    private static int headLength(Envelope message, int place) {
        return message.account().routePrefix().length
                + message.subjectSlice().length()
                + message.shownSlice().length()
                + message.replySlice().length()
                + message.choices().length(place)
                + message.leafCluster().length()
                + AuthorityMark.length(message)
                + "L%G =  + ".length()
                + MessageHead.OVERHEAD;
    }

    private static int writeTaggedVerb(Envelope message, byte[] out, int at) {
        int p = writeVerb(message, out, message.headersLength() > 0 ? at + 1 : at);
        out[at] = 'L';
        if (message.isFromRegion()) {
            p = MessageHead.copy(InterestTag.FROM_REGION, out, p);
        }
        p = message.leafCluster().copyTo(out, p);
        out[p] = ' ';
        return p + 1;
    }

    private static int writeVerb(Envelope message, byte[] out, int at) {
        out[at] = (byte) (message.headersLength() > 0 ? 'H' : 'R');
        out[at + 1] = 'M';
        out[at + 2] = 'S';
        out[at + 3] = 'G';
        out[at + 4] = ' ';
        return at + 5;
    }

    private static int writeSubject(Envelope message, boolean withAccount, byte[] out, int at) {
        int p = withAccount ? MessageHead.copy(message.account().routePrefix(), out, at) : at;
        return MessageHead.writeToken(message.subjectSlice(), out, p);
    }

    private static int writeArguments(Envelope message, int place, boolean marked, byte[] out, int at) {
        int p = at;
        if (!message.shownSlice().isEmpty()) {
            out[p++] = '=';
            out[p++] = ' ';
            p = MessageHead.writeToken(message.shownSlice(), out, p);
        }
        if (marked || message.choices().length(place) > 0) {
            out[p++] = (byte) (message.replySlice().isEmpty() ? '|' : '+');
            out[p++] = ' ';
        }
        p = MessageHead.writeToken(message.replySlice(), out, p);
        p = marked
                ? writeMarkedQueues(message, place, out, p)
                : message.choices().copyTo(out, p, place);
        return MessageHead.writeSizes(message.content(), message.headersLength() > 0, out, p);
    }

    /** Readers expect a trace mark first and a relay mark last, so the authority follows the trace mark. */
    private static int writeMarkedQueues(Envelope message, int place, byte[] out, int at) {
        int names = at + AuthorityMark.length(message);
        int end = message.choices().copyTo(out, names, place);
        int traceBytes = end > names && out[names] == QueueRelay.MARK && out[names + 1] == ' ' ? 2 : 0;
        System.arraycopy(out, names, out, at, traceBytes);
        AuthorityMark.write(message, out, at + traceBytes);
        return end;
    }
}
