package io.penstock.controlplane.monitoring.alert;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.Figures;
import io.penstock.support.web.ApiJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * What a channel is told. A test has neither account nor alert.
 *
 * @param type alert.firing, alert.resolved or test
 * @param url of the page in the console
 */
record Notice(
        String type,
        Instant timestamp,
        String subject,
        String url,
        String organizationId,
        String accountName,
        AlertResource.Alert alert) {
    static final String FIRING = "alert.firing";
    static final String RESOLVED = "alert.resolved";
    static final String TEST = "test";

    /** Slack refuses a body without this field, and its URL may have been saved as a plain webhook. */
    @JsonProperty(value = "text", access = JsonProperty.Access.READ_ONLY)
    String text() {
        return NoticeFormats.slackLine(this);
    }

    /** The paragraphs of a mail. */
    List<String> paragraphs() {
        if (alert == null) {
            return List.of("This is a test. Alerts that are sent to this channel arrive like this one.");
        }
        String rule = "Rule \"" + alert.ruleName() + "\" of the account " + accountName + " fired at "
                + ApiJson.format(alert.firedAt()) + ".";
        if (alert.resolution() == null) {
            return List.of(alert.detail(), rule);
        }
        AlertEntity.Resolution resolution =
                Codes.find(AlertEntity.Resolution.class, alert.resolution()).orElseThrow();
        return List.of(
                resolution.sentence() + " The alert lasted "
                        + Figures.span(Duration.between(alert.firedAt(), alert.resolvedAt())) + ".",
                "When it fired: " + alert.detail(),
                rule);
    }
}
