package io.penstock.broker.http;

import io.penstock.broker.client.ClientConnection;
import io.penstock.broker.internal.PullBody;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The subscriptions on which a connection's calls get their answers. No sid or reply subject is used twice, so a late answer
 * reaches no other call. On the connection's loop.
 */
final class Replies {
    private static final String SHARED = "_INBOX";

    private final ClientConnection connection;
    private long count;

    /** Publishes and acks share one subscription, so that they cause no traffic about subscriptions. Null while there is none. */
    private String inboxSid;

    private String inbox;

    /** A fetched message shows its own subject, so each fetch has a subscription. Null while there is none. */
    private String fetchSid;

    /** Null between calls. */
    private String reply;

    Replies(ClientConnection connection) {
        this.connection = connection;
    }

    /** Returns the reply subject of a call that begins. */
    String open(Call call) throws RequestException {
        if (call instanceof FetchCall) {
            reply = newInbox() + PullBody.PROMPT_REPLY;
            fetchSid = subscribe(reply);
            return reply;
        }
        if (inboxSid == null) {
            inbox = newInbox();
            inboxSid = subscribe(inbox + "*");
        }
        reply = inbox + ++count + "-";
        return reply;
    }

    /** The shared inbox comes first, as for a library: a user who may use it might read others' private inboxes too. */
    private String newInbox() throws RequestException {
        String token = "." + UUID.randomUUID().toString().replace("-", "") + ".";
        Stream<String> named = connection.permissions().subscribe().allow().stream()
                .filter(entry -> entry.startsWith(SHARED) && entry.endsWith(".>") && !entry.contains("*"))
                .map(entry -> entry.substring(0, entry.length() - ".>".length()));
        return Stream.concat(Stream.of(SHARED), named.limit(8))
                .map(prefix -> prefix + token)
                .filter(candidate -> connection.canSubscribe(candidate + "*", null))
                .findFirst()
                .orElseThrow(() -> ProblemCode.PERMISSION_DENIED.refuse(
                        "The user may subscribe to no inbox, so it can get no answer. Give its group a preset or"
                                + " _INBOX.>; with the inbox preset, give the user its tag."));
    }

    private String subscribe(String pattern) throws RequestException {
        String sid = Long.toString(++count);
        String error = connection.subscriptions.add(pattern, null, sid);
        if (error != null) {
            connection.refuse(error);
            throw new RequestException(Problem.ofError(error));
        }
        return sid;
    }

    boolean isForCall(Received message) {
        if (reply == null) {
            return false;
        }
        return fetchSid != null
                ? message.sid().equals(fetchSid)
                : message.sid().equals(inboxSid) && message.subject().startsWith(reply);
    }

    /** Ends the call's subscription, and with it a pull that still waits. */
    void close() {
        reply = null;
        if (fetchSid != null) {
            end(fetchSid);
            fetchSid = null;
        }
    }

    /** Gives up the inbox, because changed permissions may have ended its subscription. */
    void reset() {
        if (inboxSid != null) {
            end(inboxSid);
            inboxSid = null;
        }
    }

    /** The caller may be in the middle of a flush. */
    private void end(String sid) {
        connection.lane.loop.execute(() -> {
            if (!connection.isClosing()) {
                connection.inBurst(() -> connection.subscriptions.end(sid, 0));
            }
        });
    }
}
