package io.penstock.controlplane.alert;

import io.penstock.controlplane.advisor.StoredJson;
import io.penstock.controlplane.mail.Mails;
import io.penstock.controlplane.webhook.WebhookSignature;
import io.penstock.controlplane.webhook.WebhookUrl;
import io.penstock.controlplane.webhook.Webhooks;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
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

    /** {@code status} is null without an HTTP answer, and {@code error} is null on success. */
    record Outcome(Integer status, String error) {}

    Outcome send(ChannelEntity channel, DeliveryEntity delivery) {
        try {
            return switch (channel.type) {
                case EMAIL -> mail(channel, delivery);
                case WEBHOOK -> post(channel, delivery);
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
        mails.attempt(
                delivery.id,
                channel.target,
                notice.subject(),
                String.join("\n\n", notice.paragraphs()) + "\n\n" + notice.url() + "\n\n" + footer + "\n",
                Mails.escaped(notice.subject()),
                notice.paragraphs().stream()
                                .map(text -> "<p>" + Mails.escaped(text) + "</p>")
                                .collect(Collectors.joining())
                        + Mails.button(notice.url(), "Open the console")
                        + Mails.note(Mails.escaped(footer)));
        return new Outcome(null, null);
    }

    private Outcome post(ChannelEntity channel, DeliveryEntity delivery) {
        Optional<byte[]> key = secrets.key(channel);
        if (key.isEmpty()) {
            return new Outcome(null, "the signing secret can no longer be read; replace it");
        }
        Map<String, String> signature =
                WebhookSignature.headers(key.get(), delivery.id, clock.instant(), delivery.notice);
        return switch (webhooks.post(WebhookUrl.parse(channel.target), signature, delivery.notice)) {
            case Webhooks.Result.Unanswered(String reason) -> new Outcome(null, reason);
            case Webhooks.Result.Answered(int status, String _) ->
                new Outcome(
                        status,
                        switch (status / 100) {
                            case 2 -> null;
                            case 3 -> "the receiver answered " + status + ", and redirects are not followed";
                            default -> "the receiver answered " + status;
                        });
        };
    }
}
