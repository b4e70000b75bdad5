package io.penstock.support.observe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** Keeps the files of deploy/monitoring and their pages in step. The suite {@code deploy:monitoring} runs them. */
class AlertRulesTest {
    private static final Path ROOT = Path.of("../..");
    private static final Path FOLDER = ROOT.resolve("deploy/monitoring");

    @Test
    void everyRuleLinksToARunbook() throws IOException {
        for (Map<?, ?> rule : rules()) {
            String[] link = ((String) ((Map<?, ?>) rule.get("annotations")).get("runbook")).split("#");
            assertThat(Files.readAllLines(ROOT.resolve(link[0])).stream()
                            .filter(line -> line.startsWith("## "))
                            .map(line ->
                                    line.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-')))
                    .as("runbook of %s", rule.get("alert"))
                    .contains(link[1]);
        }
    }

    @Test
    void everyRuleHasAFiringAndAQuietCase() throws IOException {
        List<Map<?, ?>> cases = children(yaml("rules.test.yaml"), "tests")
                .flatMap(test -> children(test, "alert_rule_test"))
                .toList();
        for (Map<?, ?> rule : rules()) {
            assertThat(cases.stream()
                            .filter(one -> one.get("alertname").equals(rule.get("alert")))
                            .map(one -> children(one, "exp_alerts").count() > 0 ? "firing" : "quiet"))
                    .as("cases of %s", rule.get("alert"))
                    .contains("firing", "quiet");
        }
    }

    @Test
    void theAlertsPageListsExactlyTheRules() throws IOException {
        assertThat(found("Penstock[A-Z]\\w+", ROOT.resolve("docs/operations/runbooks.md")))
                .containsExactlyInAnyOrderElementsOf(
                        rules().stream().map(rule -> (String) rule.get("alert")).toList());
    }

    @Test
    void theSampleConfigurationHasTheJobsThatRulesName() throws IOException {
        assertThat(children(yaml("prometheus.yaml"), "scrape_configs").map(job -> (String) job.get("job_name")))
                .containsAll(found("(?<=job=\")[^\"]+", FOLDER.resolve("rules.yaml")));
    }

    private static List<Map<?, ?>> rules() throws IOException {
        List<Map<?, ?>> rules = children(yaml("rules.yaml"), "groups")
                .flatMap(group -> children(group, "rules"))
                .toList();
        assertThat(rules).isNotEmpty();
        return rules;
    }

    private static List<String> found(String pattern, Path file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(MatchResult::group)
                .distinct()
                .toList();
    }

    private static Map<?, ?> yaml(String file) throws IOException {
        return new Yaml().load(Files.readString(FOLDER.resolve(file)));
    }

    private static Stream<Map<?, ?>> children(Map<?, ?> parent, String key) {
        return ((List<?>) parent.get(key)).stream().map(child -> (Map<?, ?>) child);
    }
}
