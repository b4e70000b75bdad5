package io.penstock.broker.transport;

import io.penstock.broker.internal.Restriction;
import io.penstock.protocol.SubjectMappings;
import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Set;

/** Texts of {@code -ERR}, as clients know them. */
public final class ErrorText {
    public static final String UNKNOWN_OPERATION = "Unknown Protocol Operation";
    public static final String CONTROL_LINE = "maximum control line exceeded";
    public static final String PAYLOAD = "Maximum Payload Violation";
    public static final String CONNECTIONS = "maximum connections exceeded";
    public static final String ACCOUNT_CONNECTIONS = "maximum account active connections exceeded";
    public static final String SUBSCRIPTIONS = "maximum subscriptions exceeded";
    public static final String AUTHENTICATION_TIMEOUT = "Authentication Timeout";
    public static final String AUTHORIZATION = "Authorization Violation";
    public static final String SLOW_CONSUMER = "Slow Consumer";
    public static final String MESSAGE_REFUSED = "Message Refused";
    public static final String STALE = "Stale Connection";
    public static final String TLS_REQUIRED = "Secure Connection - TLS Required";
    public static final String CLIENT_PROTOCOL = "invalid client protocol";
    public static final String NO_RESPONDERS = "no responders requires headers support";
    public static final String INVALID_SUBJECT = "Invalid Subject";
    public static final String INVALID_PUBLISH = "Invalid Publish Subject";
    public static final String THROTTLED = "Connection throttling is active. Please try again later.";

    public static final String ROUTE_PORT = "attempted to connect to route port";
    public static final String DUPLICATE_ROUTE = "duplicate route";

    public static final String SUBSCRIPTION_MEMORY =
            SUBSCRIPTIONS + ": the account holds most of the memory for subscriptions on this node";

    private static final String REVOKED = "User Authentication Revoked";

    /** Client libraries that close for good after an error that they do not know. */
    private static final Set<String> STRICT_LANGUAGES = Set.of("go", "python3", "C");

    private ErrorText() {}

    /**
     * The error for a client that is cut off and may reconnect. Strict libraries get it as a permissions violation, which
     * they report and survive.
     *
     * @param language from the client's CONNECT, or null
     */
    public static String cutOff(String text, String language) {
        return language != null && STRICT_LANGUAGES.contains(language) ? "Permissions Violation: " + text : text;
    }

    /** As {@link #cutOff}, for the errors of limits, which nats.go knows. */
    public static String limit(String text, String language) {
        return "go".equals(language) ? text : cutOff(text, language);
    }

    /**
     * The error for a live client whose login has ended. The client must reconnect, because its secret may have been
     * replaced. After {@link #AUTHORIZATION}, nats.py closes for good at once, and nats.js does so the second time.
     *
     * @param language from the client's CONNECT, or null
     */
    public static String loginEnded(String text, String language) {
        return switch (language) {
            case "python3", "C" -> cutOff(REVOKED, language);
            case "nats.js", "nats.ws" -> REVOKED;
            case null, default -> text;
        };
    }

    /**
     * Whether a client that is refused with this error goes from node to node without a pause or an end. nats.js 3.5 drops a node
     * that refuses its first connection and learns it again from the next one. Only an authorization violation stops it.
     */
    public static boolean redialsWithoutEnd(String text, String language) {
        return ("nats.js".equals(language) || "nats.ws".equals(language)) && !text.startsWith(AUTHORIZATION);
    }

    public static byte[] line(String text) {
        return ("-ERR '" + text + "'\r\n").getBytes(StandardCharsets.UTF_8);
    }

    public static String userConnections(int most) {
        return "maximum user connections exceeded: its signing-key group allows " + most;
    }

    public static String publishDenied(String subject) {
        return "Permissions Violation for Publish to " + quote(subject);
    }

    /** Worded as a permissions violation, which client libraries report and survive. */
    public static String tooLarge(String subject, int bytes, int limit) {
        return publishDenied(subject) + ": " + PAYLOAD + ": " + bytes + " bytes, and the limit is " + limit;
    }

    public static String headersTooLarge(String subject, int bytes) {
        return publishDenied(subject) + ": " + PAYLOAD + ": " + bytes + " bytes of headers, and the limit is "
                + Content.MAX_HEADER_BYTES;
    }

    public static String tooManyImports(String subject, int limit) {
        return publishDenied(subject) + ": it has passed the limit of " + limit
                + " service imports, and further ones do not get it";
    }

    public static String mappedTooLong(String subject, int bytes) {
        return publishDenied(subject) + ": its mapping gives a subject of " + bytes + " bytes, and the limit is "
                + SubjectMappings.MAX_RESULT_BYTES;
    }

    public static String messageRefused(String action, String subject, String cause) {
        return MESSAGE_REFUSED + " for " + action + " to " + quote(subject) + ": " + cause;
    }

    public static String publishRestricted(String subject, Restriction restriction) {
        return publishDenied(subject) + ": " + restriction.describe();
    }

    public static String suspended(Restriction restriction) {
        return "Account Suspended: " + restriction.reason();
    }

    /** On a live connection nats.go closes for good after an unknown error, but reports this one and reconnects. */
    public static String suspendedWhileConnected(Restriction restriction) {
        return "Permissions Violation: " + suspended(restriction);
    }

    public static String replyDenied(String reply) {
        return "Permissions Violation for Publish with Reply of " + quote(reply);
    }

    public static String subscribeDenied(String subject, String queue) {
        String text = "Permissions Violation for Subscription to " + quote(subject);
        return queue == null ? text : text + " using queue " + quote(queue);
    }

    public static String tooManyTokens(String subject) {
        return subscribeDenied(subject, null) + ", too many tokens";
    }

    public static String subscriptionRemoved(String subject, String queue, String sid) {
        return subscribeDenied(subject, queue) + " (sid " + quote(sid) + ")";
    }

    /** In double quotes; what would break a line or the quotes is escaped. */
    private static String quote(String wire) {
        String text = Subjects.toUtf8(wire);
        StringBuilder out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c == 0x7f) {
                out.append(String.format("\\x%02x", (int) c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
