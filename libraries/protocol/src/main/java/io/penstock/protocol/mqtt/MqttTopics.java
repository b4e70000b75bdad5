package io.penstock.protocol.mqtt;

import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Maps topics to subjects as nats-server does: a level becomes a token, an empty level {@code /} and a dot {@code //}.
 * A byte that a subject cannot hold becomes an escape such as {@code /%20}: a space, or a level
 * {@code *} or {@code >}. No other topic puts a single slash into a longer token, so the mapping is reversible.
 *
 * <p>Topics are ordinary text. Subjects are strings of wire bytes; see {@link Subjects#toUtf8}.
 */
public final class MqttTopics {
    public static final int MAX_TOPIC_BYTES = 1024;

    /** Spaces in a topic. Their escapes must leave a subject short enough for a leaf link. */
    public static final int MAX_SPACES = 128;

    /** A NATS client puts this before a subject to publish on it at QoS 1. */
    public static final String SEND_PREFIX = "$MQTT.send.";

    private static final String ESCAPE = "/%";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private MqttTopics() {}

    /** The queue group of a whole {@code $share/} filter, in wire bytes. No valid filter has text after a {@code #}. */
    public static String toQueueGroup(String sharedFilter) {
        return escapeSpaces(Subjects.fromUtf8(sharedFilter), "#");
    }

    /** @throws InvalidTopicException if the topic has wildcards or maps to no subject */
    public static String toSubject(String topic) {
        return convert(topic, false);
    }

    /** Overwrites an ordinary ASCII topic with its subject. Returns false, and changes nothing, for any other topic. */
    public static boolean toSubjectInPlace(byte[] bytes, int offset, int length) {
        int end = offset + length;
        byte previous = '/';
        for (int i = offset; i < end; i++) {
            byte b = bytes[i];
            if (b <= '+' || b == '.' || b == '>' || b == 0x7F || (b == '/' && previous == '/')) {
                return false;
            }
            previous = b;
        }
        if (previous == '/' || length > MAX_TOPIC_BYTES) {
            return false;
        }
        for (int i = offset; i < end; i++) {
            if (bytes[i] == '/') {
                bytes[i] = '.';
            }
        }
        return true;
    }

    /** Whether a subject maps to a topic name that MQTT clients accept. */
    public static boolean hasTopic(String subject) {
        boolean ascii = true;
        for (int i = 0; i < subject.length(); i++) {
            char c = subject.charAt(i);
            if (c < ' ' || c == 0x7F || c == '+' || c == '#') {
                return false;
            }
            ascii &= c < 0x80;
        }
        return subject.length() <= 0xFFFF
                && !subject.equals("/")
                && (ascii || Subjects.fromUtf8(Subjects.toUtf8(subject)).equals(subject));
    }

    /** The number of bytes that {@link #writeTopic} writes. */
    public static int topicLength(byte[] subject, int offset, int length) {
        for (int i = offset; i < offset + length; i++) {
            if (subject[i] == '/') {
                return writeTopic(subject, offset, length, new byte[length], 0);
            }
        }
        return length;
    }

    public static String toTopic(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.ISO_8859_1);
        int length = writeTopic(bytes, 0, bytes.length, bytes, 0);
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    /** Writes a subject's topic, which is never longer than the subject, and returns the position after it. */
    public static int writeTopic(byte[] subject, int offset, int length, byte[] out, int at) {
        int end = offset + length;
        int written = at;
        boolean tokenStart = true;
        int i = offset;
        while (i < end) {
            byte b = subject[i++];
            if (b != '/') {
                out[written++] = b == '.' ? (byte) '/' : b;
            } else if (i < end && subject[i] == '/') {
                out[written++] = '.';
                i++;
            } else if (isEscape(subject, i, end, tokenStart)) {
                out[written++] = (byte) escaped(subject, i);
                i += 3;
            } else if (!tokenStart || (i < end && subject[i] != '.')) {
                out[written++] = '/';
            }
            tokenStart = b == '.';
        }
        return written;
    }

    /** Accepts only the escapes that {@link #toSubject} writes. {@code at} is the position after the slash. */
    private static boolean isEscape(byte[] subject, int at, int end, boolean tokenStart) {
        if (at + 3 > end || subject[at] != '%' || !isHexDigit(subject[at + 1]) || !isHexDigit(subject[at + 2])) {
            return false;
        }
        int value = escaped(subject, at);
        boolean wholeToken = tokenStart && (at + 3 == end || subject[at + 3] == '.');
        return value == ' ' || (wholeToken && (value == '*' || value == '>'));
    }

    private static boolean isHexDigit(byte b) {
        return (b >= '0' && b <= '9') || (b >= 'A' && b <= 'F');
    }

    private static int escaped(byte[] subject, int at) {
        return HexFormat.fromHexDigit(subject[at + 1]) << 4 | HexFormat.fromHexDigit(subject[at + 2]);
    }

    private static boolean isSubjectWildcard(String level) {
        return level.equals("*") || level.equals(">");
    }

    private static String escapeSpaces(String bytes, String prefix) {
        StringBuilder escaped = new StringBuilder(bytes.length());
        for (int i = 0; i < bytes.length(); i++) {
            char c = bytes.charAt(i);
            if (c == ' ') {
                HEX.toHexDigits(escaped.append(prefix), (byte) c);
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }

    static String convert(String topic, boolean wildcards) {
        String bytes = checked(topic);
        if (bytes.startsWith("$MQTT/")) {
            throw new InvalidTopicException("topics under $MQTT/ are reserved");
        }
        String[] levels = bytes.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            levels[i] = token(levels[i], wildcards, i == levels.length - 1);
        }
        return String.join(".", levels);
    }

    /** Checks length and characters, and returns the wire bytes. */
    static String checked(String topic) {
        String bytes = Subjects.fromUtf8(topic);
        if (bytes.isEmpty()) {
            throw new InvalidTopicException("a topic cannot be empty");
        }
        if (bytes.length() > MAX_TOPIC_BYTES) {
            throw new InvalidTopicException("a topic can have at most " + MAX_TOPIC_BYTES + " bytes");
        }
        int spaces = 0;
        for (int i = 0; i < bytes.length(); i++) {
            char c = bytes.charAt(i);
            // MQTT lets a client disconnect at a control character, so such a topic could shut a subscriber out.
            if (c < ' ' || c == 0x7F) {
                throw new InvalidTopicException("a topic cannot contain control characters");
            }
            spaces += c == ' ' ? 1 : 0;
        }
        if (spaces > MAX_SPACES) {
            throw new InvalidTopicException("a topic can have at most " + MAX_SPACES + " spaces");
        }
        return bytes;
    }

    private static String token(String level, boolean wildcards, boolean last) {
        if (isSubjectWildcard(level)) {
            return ESCAPE + HEX.toHexDigits((byte) level.charAt(0));
        }
        if (level.indexOf('+') < 0 && level.indexOf('#') < 0) {
            return level.isEmpty() ? "/" : escapeSpaces(level.replace(".", "//"), ESCAPE);
        }
        if (!wildcards) {
            throw new InvalidTopicException("a topic name cannot contain the wildcards + and #");
        }
        if (level.length() > 1) {
            throw new InvalidTopicException("the wildcards + and # must each be a whole level");
        }
        if (level.equals("#") && !last) {
            throw new InvalidTopicException("the wildcard # must be the last level");
        }
        return level.equals("#") ? ">" : "*";
    }
}
