package io.penstock.broker.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.tracing.ContentEncoding;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** Sends replies of system services into the account the question came from. Safe from any thread. */
final class ReplySender {

    private final ServerInfo server;

    ReplySender(ServerInfo server) {
        this.server = server;
    }

    void data(Question question, JsonNode data) {
        ObjectNode reply = Json.object();
        reply.set("server", server.next());
        if (data != null) {
            reply.set("data", data);
        }
        raw(question, Json.bytes(reply));
    }

    void error(Question question, int code, String description) {
        ObjectNode reply = Json.object();
        reply.set("server", server.next());
        reply.set("error", Json.object().put("code", code).put("description", description));
        raw(question, Json.bytes(reply));
    }

    /** Sends a body without the usual envelope. */
    void raw(Question question, byte[] body) {
        if (question.reply() == null) {
            return;
        }
        ContentEncoding encoding =
                question.acceptsGzip() && body.length > 0 ? ContentEncoding.GZIP : ContentEncoding.PLAIN;
        publish(question.account(), Authority.REPLY, question.reply(), null, encoding.headers(), encoding.encode(body));
    }

    static void publish(
            Account account, Authority authority, String subject, String reply, byte[] headers, byte[] body) {
        InternalClient client = account.internalClient(ConnectionKind.SYSTEM);
        client.publish(authority, subject, reply, headers, body);
        client.flush();
    }

    /** Whether a header block asks for gzip. */
    static boolean acceptsGzip(byte[] headers) {
        String text = new String(headers, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
        int start = text.indexOf("\r\naccept-encoding:");
        if (start < 0) {
            return false;
        }
        int end = text.indexOf("\r\n", start + 2);
        return text.substring(start, end < 0 ? text.length() : end).contains("gzip");
    }
}
