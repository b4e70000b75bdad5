package io.penstock.controlplane.activity.edge;

import static io.penstock.support.problem.ProblemException.invalid;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** A stream on a site's own server. Its subjects do not cross the link, so no other stream stores its messages too. */
@Schema(input = true)
public record EdgeStream(
        @Doc(minLength = 1, maxLength = 255, examples = "SENSORS", required = true)
        String name,

        @Doc(
                value = "Each begins with a literal word.",
                minItems = 1,
                maxItems = 32,
                maxLength = 255,
                examples = "sensors.>",
                required = true)
        List<String> subjects) {
    static final int MAX_STREAMS = 32;
    static final int MAX_SUBJECTS = 32;

    /** One line for each stream: its name and subjects, none of which holds white space. */
    static String write(List<EdgeStream> streams) {
        return streams.stream()
                .map(stream -> stream.name() + " " + String.join(" ", stream.subjects()))
                .collect(Collectors.joining("\n"));
    }

    static List<EdgeStream> read(String text) {
        return text.lines()
                .map(line -> List.of(line.split(" ", -1)))
                .map(words -> new EdgeStream(words.getFirst(), words.subList(1, words.size())))
                .toList();
    }

    /** Refuses streams that one server could not hold together, or whose subjects the link itself needs. */
    static void check(List<EdgeStream> streams, String nameField, String subjectsField) {
        if (streams.size() > MAX_STREAMS || streams.stream().anyMatch(Objects::isNull)) {
            throw invalid(nameField, "a site has at most " + MAX_STREAMS + " edge streams, each with a name");
        }
        List<String> names = new ArrayList<>();
        List<String> taken = new ArrayList<>();
        for (EdgeStream stream : streams) {
            String name = stream.name();
            // The nats tool reads a leading - as a flag and a leading @ as a file of arguments.
            if (name == null || !Names.isBrokerName(name) || name.matches("(?s)[-@].*|.*\\p{Cc}.*")) {
                throw invalid(
                        nameField, "a stream's name has " + Names.BROKER_RULE + ", and does not begin with - or @");
            }
            if (names.contains(name)) {
                throw invalid(nameField, "the stream " + name + " is named twice");
            }
            names.add(name);
            if (stream.subjects() == null
                    || stream.subjects().isEmpty()
                    || stream.subjects().size() > MAX_SUBJECTS) {
                throw invalid(subjectsField, "the stream " + name + " needs 1 to " + MAX_SUBJECTS + " subjects");
            }
            for (String subject : stream.subjects()) {
                checkSubject(subject, taken, subjectsField);
                taken.add(subject);
            }
        }
    }

    private static void checkSubject(String subject, List<String> taken, String field) {
        if (!SubjectPatterns.isPattern(subject) || !Names.isWellFormed(subject) || subject.contains(",")) {
            throw invalid(field, "each must be one subject without commas or spaces, such as sensors.>");
        }
        if (subject.matches("(?s)[-$>@].*|\\*(\\..*)?|_(INBOX|R_|GR_)(\\..*)?")) {
            throw invalid(
                    field,
                    subject
                            + " must begin with a word of your own, as in sensors.>, since the link needs the other subjects");
        }
        taken.stream()
                .filter(other -> SubjectPatterns.overlap(other, subject))
                .findFirst()
                .ifPresent(other -> {
                    throw invalid(field, subject + " overlaps " + other + ", and only one stream can store a subject");
                });
    }
}
