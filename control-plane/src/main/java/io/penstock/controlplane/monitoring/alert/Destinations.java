package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.webhook.Webhooks;
import io.penstock.egress.WebhookUrl;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the fields that say where a channel sends. It may wait for a name lookup, so call it outside a transaction. */
@Singleton
class Destinations {
    private static final Pattern ROUTING_KEY = Pattern.compile("[A-Za-z0-9]{32}");

    private final Webhooks webhooks;

    Destinations(Webhooks webhooks) {
        this.webhooks = webhooks;
    }

    /** The fields of a request; those that it leaves out are null. */
    interface Form {
        String email();

        String url();

        String slackUrl();

        String routingKey();
    }

    /** {@code secret} is null unless the receiver issued one. */
    record Destination(String target, String secret) {
        @Override
        public String toString() {
            return "Destination";
        }
    }

    Destination ofNew(ChannelEntity.Type type, Form form) {
        refuseOtherFields(type, form);
        return switch (type) {
            case EMAIL -> new Destination(email(Mailboxes.bare(stripped(form.email()))), null);
            case WEBHOOK -> new Destination(url("url", form.url()), null);
            case SLACK -> {
                String url = url("slack_url", form.slackUrl());
                yield new Destination(WebhookUrl.parse(url).origin(), url);
            }
            case PAGERDUTY -> {
                RuleForms.refuseIf(
                        form.url() == null,
                        "url",
                        "the integration's URL, such as https://events.pagerduty.com/v2/enqueue");
                yield new Destination(url("url", form.url()), routingKey(form));
            }
        };
    }

    /** Null if the form changes nothing. A new URL needs the routing key again, or it could be used to read the stored one. */
    Destination ofChanged(ChannelEntity channel, Form form) {
        refuseOtherFields(channel.type, form);
        if (channel.type == ChannelEntity.Type.PAGERDUTY
                && (form.url() == null || channel.target.equals(form.url().strip()))) {
            return form.routingKey() == null ? null : new Destination(channel.target, routingKey(form));
        }
        return given(form).isEmpty() ? null : ofNew(channel.type, form);
    }

    private static void refuseOtherFields(ChannelEntity.Type type, Form form) {
        List<String> own = switch (type) {
            case EMAIL -> List.of("email");
            case WEBHOOK -> List.of("url");
            case SLACK -> List.of("slack_url");
            case PAGERDUTY -> List.of("url", "routing_key");
        };
        String reason = "a channel of type " + Codes.of(type) + " takes " + String.join(" and ", own) + " instead";
        given(form).forEach(field -> RuleForms.refuseIf(!own.contains(field), field, reason));
    }

    private static List<String> given(Form form) {
        return Stream.of(
                        form.email() == null ? null : "email",
                        form.url() == null ? null : "url",
                        form.slackUrl() == null ? null : "slack_url",
                        form.routingKey() == null ? null : "routing_key")
                .filter(Objects::nonNull)
                .toList();
    }

    private static String email(String address) {
        RuleForms.refuseIf(!Mailboxes.isAddress(address), "email", "one e-mail address, such as oncall@example.com");
        return address;
    }

    private static String routingKey(Form form) {
        String key = stripped(form.routingKey());
        RuleForms.refuseIf(
                !ROUTING_KEY.matcher(key).matches(),
                "routing_key",
                "the 32 letters and digits of an Events API v2 integration key; a new url needs it again");
        return key;
    }

    private String url(String field, String typed) {
        String url = stripped(typed);
        try {
            webhooks.check(WebhookUrl.parse(url));
            return url;
        } catch (IllegalArgumentException refused) {
            throw ProblemException.invalid(field, refused.getMessage());
        }
    }

    private static String stripped(String typed) {
        return Objects.toString(typed, "").strip();
    }
}
