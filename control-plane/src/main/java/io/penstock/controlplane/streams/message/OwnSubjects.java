package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ProblemException;
import java.util.List;

/**
 * Keeps publishing and tails to the tenant's own subjects. They use the management connection, which may also call the broker's APIs and
 * hears the control plane's other traffic. Pure.
 */
public final class OwnSubjects {
    /** Beginnings of the subjects of the broker's APIs, deliveries and replies. */
    private static final List<String> RESERVED = List.of("$JS", "$SYS", "$NRG", "$SHARE", "_INBOX", "_R_.");

    private static final String NOT_RESERVED = "not one of the broker's own ($JS, $SYS, $NRG, $SHARE, _INBOX, _R_)";

    private OwnSubjects() {}

    /** 422 unless a message on this subject stays on the tenant's own subjects. */
    static void requirePublishable(String subject, List<SubjectMapping> mappings) {
        if (!SubjectPatterns.isPattern(subject) || !Names.isWellFormed(subject) || Subjects.hasWildcard(subject)) {
            throw invalid("a subject of at most 255 characters, without wildcards and spaces");
        }
        if (hasReservedPart(subject)) {
            throw invalid("a subject that is " + NOT_RESERVED);
        }
        for (SubjectMapping mapping : mappings) {
            if (mayMapToReserved(mapping, subject)) {
                throw invalid("the mapping of " + mapping.subject() + " may lead to a subject of the broker's own");
            }
        }
    }

    /** The rule of {@link #requirePublishable}, for a well-formed subject of any length. */
    public static boolean mayLeadToReserved(String subject, List<SubjectMapping> mappings) {
        return hasReservedPart(subject) || mappings.stream().anyMatch(mapping -> mayMapToReserved(mapping, subject));
    }

    /** A mapping or an import can move any part of a subject to its beginning. */
    private static boolean hasReservedPart(String subject) {
        return isReserved(subject)
                || subject.contains("$JS")
                || subject.contains("$SYS")
                || subject.contains("_INBOX.");
    }

    private static boolean mayMapToReserved(SubjectMapping mapping, String subject) {
        return Subjects.matches(mapping.subject(), subject)
                && mapping.destinations().stream().anyMatch(to -> mayBeReserved(to.subject(), subject));
    }

    private static boolean mayBeReserved(String destination, String subject) {
        return isReserved(destination) || (destination.startsWith("{{") && subject.contains("$"));
    }

    /** The query parameter {@code subject} of a tail. */
    static String watched(String given) {
        String subject = given == null ? ">" : given.strip();
        if (!SubjectPatterns.isPattern(subject)) {
            throw ProblemException.invalidQuery("subject", "a subject with or without wildcards, such as orders.>");
        }
        if (isReserved(subject)) {
            throw ProblemException.invalidQuery("subject", "a subject that is " + NOT_RESERVED);
        }
        return subject;
    }

    /** Whether a tail shows a message. A consumer's delivery carries the stored subject and is known by its reply subject. */
    static boolean isShown(String subject, String reply) {
        return !isReserved(subject) && (reply == null || !reply.startsWith("$JS."));
    }

    private static boolean isReserved(String subject) {
        for (String prefix : RESERVED) {
            if (subject.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private static ProblemException invalid(String reason) {
        return ProblemException.invalid("subject", "subject", reason);
    }
}
