package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.util.List;

/** The finding on messages that do not fit a stream's schemas. Pure. */
final class SchemaRules {
    private SchemaRules() {}

    static void check(StreamSample stream, Thresholds thresholds, Trends trends, Verdicts verdicts) {
        Target target = Target.ofStream(stream.name());
        Trends.Counter counter =
                new Trends.Counter("violations", target, stream.info().created());
        if (!stream.status().isObject()) {
            trends.unread(counter);
            verdicts.undecided(FindingKind.SCHEMA_VIOLATIONS, target, "");
            return;
        }
        JsonNode schemas = stream.status().path("schemas");
        long recent = trends.observe(
                counter,
                stream.status(),
                schemas.path("rejected").asLong() + schemas.path("warned").asLong());
        if (recent == 0 || "unbound".equals(schemas.path("state").asText())) {
            return;
        }
        String window = Figures.span(thresholds.window());
        verdicts.found(new Finding(
                FindingKind.SCHEMA_VIOLATIONS,
                Severity.WARNING,
                target,
                "Messages do not fit their schema",
                Figures.count(recent, "message") + " failed the check in the last " + window + "."
                        + latest(schemas.at("/violations/0")),
                List.of(Evidence.affectedMessages("Violations in " + window, recent)),
                "Correct the publisher, or register the version that it uses. The stream's bindings list the recent violations.",
                List.of(),
                ""));
    }

    private static String latest(JsonNode violation) {
        if (!violation.isObject()) {
            return "";
        }
        return " The latest was %s: %s at %s: %s"
                .formatted(
                        violation.path("rejected").asBoolean() ? "refused" : "stored",
                        violation.path("schema").asText(),
                        violation.path("path").asText(),
                        violation.path("rule").asText());
    }
}
