package io.penstock.protocol.mqtt;

import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;

/**
 * Maps topics to subjects as nats-server does: a level becomes a token, an empty level {@code /} and a dot {@code //}.
 * Topics are ordinary text. Subjects are strings of wire bytes; see {@link Subjects#toUtf8}.
 */
public final class MqttTopics {
    public static final int MAX_TOPIC_BYTES = 1024;

    /** A NATS client puts this before a subject to publish on it at QoS 1. */
    public static final String SEND_PREFIX = "$MQTT.send.";

    private MqttTopics() {}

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
            } else if (!tokenStart || (i < end && subject[i] != '.')) {
                out[written++] = '/';
            }
            tokenStart = b == '.';
        }
        return written;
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
        for (int i = 0; i < bytes.length(); i++) {
            if (bytes.charAt(i) <= ' ' || bytes.charAt(i) == 0x7F) {
                throw new InvalidTopicException("a topic cannot contain white space or control characters");
            }
        }
        return bytes;
    }

    private static String token(String level, boolean wildcards, boolean last) {
        if (level.equals("*") || level.equals(">")) {
            throw new InvalidTopicException("a topic level cannot be * or >; MQTT's wildcards are + and #");
        }
        if (level.indexOf('+') < 0 && level.indexOf('#') < 0) {
            return level.isEmpty() ? "/" : level.replace(".", "//");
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
