package io.penstock.controlplane.monitoring.alert;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.monitoring.advisor.StoredJson;
import io.penstock.controlplane.monitoring.webhook.Webhooks;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.egress.RetryAfter;
import io.penstock.egress.WebhookSignature;
import io.penstock.egress.WebhookUrl;
import io.penstock.support.mail.MailAttempts;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Makes one attempt at a delivery. Blocks. */
@ApplicationScoped
class Sender {
    private static final Logger LOG = Logger.getLogger(Sender.class);

    private final Mails mails;
    private final Webhooks webhooks;
    private final ChannelSecrets secrets;
    private final StoredJson json;
    private final Clock clock;

    Sender(Mails mails, Webhooks webhooks, ChannelSecrets secrets, StoredJson json, Clock clock) {
        this.mails = mails;
        this.webhooks = webhooks;
        this.secrets = secrets;
        this.json = json;
        this.clock = clock;
    }

    /**
     * @param status null without an HTTP answer
     * @param error null on success
     * @param retryAfter the pause that a refusal asks for, or zero
     */
    record Outcome(Integer status, String error, Duration retryAfter) {
        static final Outcome ADDRESS_REFUSED = new Outcome(null, "the mail server refuses this address");

        Outcome(Integer status, String error) {
            this(status, error, Duration.ZERO);
        }
    }

    Outcome send(ChannelEntity channel, DeliveryEntity delivery) {
        try {
            return switch (channel.type) {
                case EMAIL -> mail(channel, delivery);
                case WEBHOOK -> withSecret(channel, key -> signed(channel, delivery, key));
                case SLACK -> withSecret(channel, url -> slack(delivery, new String(url, StandardCharsets.UTF_8)));
                case PAGERDUTY ->
                    withSecret(channel, key -> pagerDuty(channel, delivery, new String(key, StandardCharsets.UTF_8)));
            };
        } catch (RuntimeException failed) {
            LOG.warnf("delivery %s was not sent: %s", delivery.id, failed.toString());
            return new Outcome(null, "the service could not send it");
        }
    }

    private Outcome mail(ChannelEntity channel, DeliveryEntity delivery) {
        Notice notice = json.read(delivery.notice, Notice.class);
        String footer = "This came through the channel " + channel.name
                + ". An administrator of its organisation can switch it off under Alerts.";
        MailAttempts.Outcome outcome = mails.attempt(
                delivery.id,
                Recipient.confirmed(channel.target),
                notice.subject(),
                String.join("\n\n", notice.paragraphs()) + "\n\n" + notice.url() + "\n\n" + footer + "\n",
                Mails.escaped(notice.subject()),
                notice.paragraphs().stream()
                                .map(text -> "<p>" + Mails.escaped(text) + "</p>")
                                .collect(Collectors.joining())
                        + Mails.button(notice.url(), "Open the console")
                        + Mails.note(Mails.escaped(footer)));
        return switch (outcome) {
            case SENT -> new Outcome(null, null);
            case REFUSED -> Outcome.ADDRESS_REFUSED;
            case FAILED -> new Outcome(null, "the service could not send it");
            case UNANSWERED -> new Outcome(null, "the mail server did not answer", MailAttempts.LEASE);
        };
    }

    private Outcome withSecret(ChannelEntity channel, Function<byte[], Outcome> send) {
        return secrets.key(channel)
                .map(send)
                .orElseGet(() -> new Outcome(null, "the channel's secret can no longer be read; replace it"));
    }

    private Outcome signed(ChannelEntity channel, DeliveryEntity delivery, byte[] key) {
        Map<String, String> signature = WebhookSignature.headers(key, delivery.id, clock.instant(), delivery.notice);
        return post(channel.target, signature, delivery.notice);
    }

    private Outcome slack(DeliveryEntity delivery, String url) {
        return post(url, NoticeFormats.slack(json.read(delivery.notice, Notice.class)));
    }

    /** A test is resolved at once, so that it leaves no incident open. */
    private Outcome pagerDuty(ChannelEntity channel, DeliveryEntity delivery, String routingKey) {
        Notice notice = json.read(delivery.notice, Notice.class);
        String dedupKey = Objects.requireNonNullElse(delivery.alertId, delivery.id);
        if (!Notice.RESOLVED.equals(notice.type())) {
            Outcome triggered = post(channel.target, NoticeFormats.pagerDutyTrigger(notice, routingKey, dedupKey));
            if (Notice.FIRING.equals(notice.type()) || triggered.error() != null) {
                return triggered;
            }
        }
        return post(channel.target, NoticeFormats.pagerDutyResolve(routingKey, dedupKey));
    }

    private Outcome post(String url, JsonNode body) {
        return post(url, Map.of(), body.toString());
    }

    private Outcome post(String url, Map<String, String> headers, String body) {
        return switch (webhooks.post(WebhookUrl.parse(url), headers, body)) {
            case Webhooks.Result.Unanswered(String reason) -> new Outcome(null, reason);
            case Webhooks.Result.Answered(int status, String _, String retryAfter) ->
                new Outcome(
                        status,
                        switch (status / 100) {
                            case 2 -> null;
                            case 3 -> "the receiver answered " + status + ", and redirects are not followed";
                            default -> "the receiver answered " + status;
                        },
                        status / 100 == 2 ? Duration.ZERO : RetryAfter.pause(retryAfter, clock.instant()));
        };
    }
}
