package io.penstock.controlplane.streams.stream;

import static io.penstock.support.problem.ProblemException.invalid;

import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Checks what the API is asked to publish to a stream. Pure. */
public final class Publishing {
    private Publishing() {}

    /** 409 unless the stream has the switch, such as {@code allow_msg_counter}. */
    public static void requireSwitch(StreamAccess.Found stream, String name) {
        if (!stream.info().config().path(name).asBoolean()) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "The stream does not have " + name + " set.");
        }
    }

    /** Refuses a subject on which the stream would not store and acknowledge a message. */
    public static void requireStored(StreamAccess.Found stream, String field, String subject) {
        requireLiteral(field, subject);
        if (!stream.takes(subject)) {
            throw invalid(
                    field,
                    "within",
                    "the stream takes only " + stream.info().config().path("subjects"));
        }
        if (stream.info().noAck()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The stream has no_ack set, so the result could not be known.");
        }
    }

    public static void requireLiteral(String field, String subject) {
        if (!isLiteral(subject)) {
            throw invalid(
                    field,
                    "subject",
                    "a subject of at most 255 characters, without wildcards and spaces, and not below $SYS, $JS or _INBOX");
        }
    }

    /** 404 for a subject in a path that no message can have. */
    public static String inPath(String subject) {
        if (!SubjectPatterns.isPattern(subject) || Subjects.hasWildcard(subject)) {
            throw ProblemException.notFound();
        }
        return subject;
    }

    /** The query parameter {@code filter}; all subjects without one. */
    public static String filter(String given) {
        if (given == null || given.isEmpty()) {
            return ">";
        }
        if (!SubjectPatterns.isPattern(given)) {
            throw ProblemException.invalidQuery("filter", "a subject with or without wildcards, such as orders.>");
        }
        return given;
    }

    /** The bytes of a payload that is given as text, or with {@code encoding} base64. */
    public static byte[] payload(String field, String text, String encoding) {
        if (!"base64".equals(encoding)) {
            if (!Names.isWellFormed(text)) {
                throw invalid(field, "utf8", "has half of a surrogate pair; send such bytes as base64");
            }
            return text.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw invalid(field, "base64", "is no base64");
        }
    }

    private static boolean isLiteral(String subject) {
        return SubjectPatterns.isOwn(subject) && Names.isWellFormed(subject) && !Subjects.hasWildcard(subject);
    }
}
