package io.penstock.controlplane.monitoring.relation;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Works out patterns that cover every subject to which a stream can republish. Pure. */
final class RepublishedSubjects {
    /** A stream with more subjects is taken to store all that its republish source matches. */
    private static final int MAX_SUBJECTS = 64;

    private static final Pattern WILDCARD = Pattern.compile("(?:\\$|\\{\\{wildcard\\()(\\d{1,4})(?:\\)}})?");

    private RepublishedSubjects() {}

    static List<String> of(StreamInfo info) {
        JsonNode republish = info.config().path("republish");
        String destination = republish.path("dest").asText("");
        if (destination.isEmpty() || info.isSuperseded()) {
            return List.of();
        }
        String source = republish.path("src").asText("").isEmpty()
                ? ">"
                : republish.path("src").asText();
        boolean known = !info.isMirror()
                && info.sources().isEmpty()
                && !info.config().hasNonNull("subject_transform")
                && info.subjects().size() <= MAX_SUBJECTS;
        List<String> stored = known ? info.subjects() : List.of(source);
        return stored.stream()
                .filter(subject -> Subjects.overlap(subject, source))
                .map(subject -> transformed(tokens(subject), tokens(source), tokens(destination)))
                .distinct()
                .toList();
    }

    private static String transformed(List<String> stored, List<String> source, List<String> destination) {
        List<String> wildcards = new ArrayList<>();
        for (int i = 0; i < source.size(); i++) {
            if (source.get(i).equals("*")) {
                wildcards.add(i < stored.size() && !stored.get(i).equals(">") ? stored.get(i) : "*");
            }
        }
        List<String> result = new ArrayList<>();
        for (String token : destination) {
            String function = token.replace(" ", "").toLowerCase(Locale.ROOT);
            Matcher wildcard = WILDCARD.matcher(function);
            if (function.startsWith("{{split") || function.startsWith("{{slice")) {
                // These functions make any number of tokens.
                result.add(">");
                break;
            } else if (token.equals(">")) {
                result.addAll(stored.subList(Math.min(source.size(), stored.size()) - 1, stored.size()));
            } else if (wildcard.matches()) {
                int index = Integer.parseInt(wildcard.group(1)) - 1;
                result.add(index >= 0 && index < wildcards.size() ? wildcards.get(index) : "*");
            } else {
                result.add(function.startsWith("{{") ? "*" : token);
            }
        }
        return String.join(".", result);
    }

    private static List<String> tokens(String subject) {
        return List.of(subject.split("\\.", -1));
    }
}
