package io.penstock.testkit.differential;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.testkit.Normaliser;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Compares replies. Whatever is left out here beyond times is listed in docs/reference/differences.md. */
final class Replies {
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Rule(Pattern pattern, String replacement) {
        Rule(String pattern, String replacement) {
            this(Pattern.compile(pattern), replacement);
        }
    }

    private static final List<Rule> LEFT_OUT = List.of(
            new Rule("(Nats-Subject: \\$JS\\.ACK\\.[^\\\\]*\\.)\\d{19}", "$1<time>"),
            new Rule("(Nats-Pin-Id: |\"pinned_client_id\":\")\\w+", "$1<pin>"),
            new Rule("\"pause_remaining\":\\d+", "\"pause_remaining\":1"),
            new Rule("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+[+-]\\d\\d:\\d\\d", "<time>"),
            new Rule("\"api\":\\{[^}]*}", "\"api\":{}"),
            new Rule("\"invalid JSON: (?:[^\"\\\\]|\\\\.)*+\"", "\"invalid JSON\""),
            new Rule("\"stream transform[^\"]*\"", "\"stream transform\""),
            new Rule("sampling configuration: (<nil>|negative)", "sampling configuration"),
            new Rule("\"streams\":null", "\"streams\":[]"),
            new Rule("violates consumers: d, c", "violates consumers: c, d"),
            new Rule("sequence \\d{19,} not found", "sequence <huge> not found"),
            // A stream that has never had a message.
            new Rule("\"deleted\":\\[0],(.*)\"num_deleted\":1,?", "$1"),
            new Rule(",}", "}"),
            new Rule("\"first_seq\":1,(\"first_ts\":\"<time>\",\"last_seq\":0,)", "\"first_seq\":0,$1"),
            new Rule("400 Bad Request - (json:|invalid character|unexpected|Unexpected).*", "400 invalid JSON"));

    /** Figures of a consumer that differ once it has passed over a message or given one up. */
    private static final List<Rule> POSITIONS = List.of(
            new Rule("\"ack_floor\":\\{[^}]*}", "\"ack_floor\":{}"),
            new Rule("\"stream_seq\":\\d+", "\"stream_seq\":0"),
            new Rule("\"num_redelivered\":\\d+", "\"num_redelivered\":0"));

    private Replies() {}

    static String normalise(String item, boolean positions) {
        // The client doubles backslashes, which would break the escapes of JSON.
        String text = Normaliser.normalise(item.contains("|{") ? item.replace("\\\\", "\\") : item);
        text = withoutLinkStates(text);
        for (Rule rule : LEFT_OUT) {
            text = rule.pattern().matcher(text).replaceAll(rule.replacement());
        }
        for (Rule rule : positions ? List.<Rule>of() : POSITIONS) {
            text = rule.pattern().matcher(text).replaceAll(rule.replacement());
        }
        return text;
    }

    /** A mirror or source looks for its origin in the background. The parity scripts compare its state. */
    private static String withoutLinkStates(String item) {
        if (!item.contains("\"active\":")) {
            return item;
        }
        JsonNode body = json(item);
        for (JsonNode info : body.findParents("state")) {
            ((ObjectNode) info).remove(List.of("mirror", "sources"));
        }
        return item.substring(0, item.indexOf('|') + 1) + body;
    }

    /** The body of a reply as JSON; a missing node when it is none. */
    static JsonNode json(String item) {
        try {
            return JSON.readTree(item.substring(item.indexOf('|') + 1));
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    /** One line for each reply or JSON field that differs. */
    static List<String> differences(List<String> reference, List<String> ours, boolean positions) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < Math.max(reference.size(), ours.size()); i++) {
            String wanted = i < reference.size() ? normalise(reference.get(i), positions) : "(nothing)";
            String got = i < ours.size() ? normalise(ours.get(i), positions) : "(nothing)";
            if (wanted.equals(got)) {
                continue;
            }
            int before = lines.size();
            if (json(wanted).isObject() && json(got).isObject()) {
                differences("", json(wanted), json(got), lines);
            }
            if (lines.size() == before) {
                lines.add("nats-server " + wanted + ", ours " + got);
            }
        }
        return lines;
    }

    private static void differences(String path, JsonNode wanted, JsonNode got, List<String> lines) {
        if (wanted.has("error") != got.has("error")) {
            lines.add("/error: nats-server " + wanted.path("error") + ", ours " + got.path("error"));
        } else if (wanted.isObject() && got.isObject()) {
            Set<String> names = new TreeSet<>();
            wanted.fieldNames().forEachRemaining(names::add);
            got.fieldNames().forEachRemaining(names::add);
            names.forEach(name -> differences(path + "/" + name, wanted.path(name), got.path(name), lines));
        } else if (wanted.isArray() && got.isArray() && wanted.size() == got.size()) {
            for (int i = 0; i < wanted.size(); i++) {
                differences(path + "/" + i, wanted.get(i), got.get(i), lines);
            }
        } else if (!wanted.equals(got)) {
            lines.add(path + ": nats-server " + wanted + ", ours " + got);
        }
    }
}
