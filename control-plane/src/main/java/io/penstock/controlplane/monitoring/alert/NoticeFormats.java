package io.penstock.controlplane.monitoring.alert;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.web.ApiJson;
import java.util.List;

/** Writes a notice in the formats of Slack and PagerDuty. Pure. */
final class NoticeFormats {
    private static final int MAX_SLACK_SECTION_CHARACTERS = 3_000;
    private static final int MAX_PAGERDUTY_SUMMARY_CHARACTERS = 1_024;
    private static final String LINK_LABEL = "Open the console";

    private NoticeFormats() {}

    /** The subject and the link in Slack's markup. */
    static String slackLine(Notice notice) {
        return escaped(notice.subject()) + " " + slackLink(notice);
    }

    /** The body for an incoming webhook. Names go into plain text, so they can neither mention nor format. */
    static ObjectNode slack(Notice notice) {
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("text", escaped(notice.subject()))
                .put("mrkdwn", false);
        ArrayNode blocks = body.putArray("blocks");
        for (String text : List.of(notice.subject(), String.join("\n", notice.paragraphs()))) {
            section(blocks, "plain_text", cut(escaped(text), MAX_SLACK_SECTION_CHARACTERS))
                    .put("emoji", false);
        }
        section(blocks, "mrkdwn", slackLink(notice));
        return body;
    }

    /** An event of the Events API v2. A resolve event with the same {@code dedupKey} ends its incident. */
    static ObjectNode pagerDutyTrigger(Notice notice, String routingKey, String dedupKey) {
        ObjectNode event = pagerDutyEvent("trigger", routingKey, dedupKey).put("client", "Penstock");
        event.putArray("links").addObject().put("href", notice.url()).put("text", LINK_LABEL);
        AlertResource.Alert alert = notice.alert();
        ObjectNode payload = event.putObject("payload")
                .put("summary", cut(notice.subject(), MAX_PAGERDUTY_SUMMARY_CHARACTERS))
                .put("source", alert == null ? "Penstock" : notice.accountName())
                .put("severity", alert == null ? "info" : "error")
                .put("timestamp", ApiJson.format(notice.timestamp()));
        if (alert != null) {
            payload.put("component", alert.target().words())
                    .put("class", alert.kind())
                    .putObject("custom_details")
                    .put("detail", alert.detail())
                    .put("rule", alert.ruleName());
        }
        return event;
    }

    static ObjectNode pagerDutyResolve(String routingKey, String dedupKey) {
        return pagerDutyEvent("resolve", routingKey, dedupKey);
    }

    private static ObjectNode pagerDutyEvent(String action, String routingKey, String dedupKey) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("routing_key", routingKey)
                .put("event_action", action)
                .put("dedup_key", dedupKey);
    }

    private static ObjectNode section(ArrayNode blocks, String type, String text) {
        return blocks.addObject()
                .put("type", "section")
                .putObject("text")
                .put("type", type)
                .put("text", text);
    }

    private static String slackLink(Notice notice) {
        return "<" + notice.url() + "|" + LINK_LABEL + ">";
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    private static String cut(String text, int most) {
        return text.length() <= most ? text : text.substring(0, text.offsetByCodePoints(most, -1)) + "…";
    }
}
