package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.mail.Outbound;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.support.mail.MailAttempts;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jboss.logging.Logger;

/**
 * Sends what the outbox holds. Each channel with due notices gets a virtual thread of its own, and no transaction is open while a
 * receiver answers, so a slow one delays only itself. A lease keeps other control planes from a delivery that is under way.
 */
@ApplicationScoped
class Dispatcher {
    private static final Logger LOG = Logger.getLogger(Dispatcher.class);

    /** Longer than any attempt but a mail's. A delivery whose process died is tried again after it. */
    private static final Duration LEASE = Duration.ofMinutes(1);

    /** A notice may be this much later than its retries. A slow receiver's backlog would otherwise grow without bound. */
    private static final Duration MAX_DELAY = Duration.ofDays(2);

    /** Slack takes one message a second for each webhook. */
    private static final Duration SLACK_INTERVAL = Duration.ofSeconds(1);

    private final Set<String> sending = ConcurrentHashMap.newKeySet();
    private final Tenancy tenancy;
    private final DeliveryRepository deliveries;
    private final ChannelRepository channels;
    private final Outbox outbox;
    private final Quotas quotas;
    private final Outbound outbound;
    private final Sender sender;
    private final AlertLimits limits;
    private final Background background;
    private final Clock clock;
    private final List<Duration> waits;

    Dispatcher(
            Tenancy tenancy,
            DeliveryRepository deliveries,
            ChannelRepository channels,
            Outbox outbox,
            Quotas quotas,
            Outbound outbound,
            Sender sender,
            AlertLimits limits,
            Background background,
            Clock clock,
            @ConfigProperty(name = "penstock.alerts.retry-after", defaultValue = "5s,1m,5m,30m,2h,8h")
                    List<Duration> waits) {
        this.tenancy = tenancy;
        this.deliveries = deliveries;
        this.channels = channels;
        this.outbox = outbox;
        this.quotas = quotas;
        this.outbound = outbound;
        this.sender = sender;
        this.limits = limits;
        this.background = background;
        this.clock = clock;
        this.waits = waits;
    }

    /** {@code channel} is null for a delivery that gets no attempt now. */
    private record Claim(DeliveryEntity delivery, ChannelEntity channel) {}

    @Scheduled(every = "${penstock.alerts.deliver-every:1s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        for (DeliveryRepository.Waiting channel : tenancy.worker(() -> deliveries.waiting(clock.instant()))) {
            if (sending.add(channel.channelId())) {
                background.run("delivering alerts", () -> {
                    try {
                        drain(channel);
                    } finally {
                        sending.remove(channel.channelId());
                    }
                });
            }
        }
    }

    void drain(DeliveryRepository.Waiting channel) {
        for (Optional<Claim> next = claim(channel); next.isPresent(); next = claim(channel)) {
            Claim claim = next.get();
            if (claim.channel() != null) {
                Sender.Outcome outcome = sender.send(claim.channel(), claim.delivery());
                Duration interval = interval(claim.channel());
                tenancy.runAs(channel.orgId(), _ -> {
                    pause(channel.channelId(), longer(interval, outcome.retryAfter()));
                    return settle(claim.delivery(), outcome);
                });
                // Waiting here keeps the full rate. After a longer pause, a later round takes the channel up again.
                LockSupport.parkNanos(interval.toNanos());
            }
        }
    }

    private static Duration interval(ChannelEntity channel) {
        return channel.type == ChannelEntity.Type.SLACK ? SLACK_INTERVAL : Duration.ZERO;
    }

    private void pause(String channelId, Duration time) {
        if (time.isPositive()) {
            channels.pause(channelId, clock.instant().plus(time));
        }
    }

    private static Duration longer(Duration one, Duration other) {
        return Collections.max(List.of(one, other));
    }

    private Optional<Claim> claim(DeliveryRepository.Waiting waiting) {
        return tenancy.runAs(waiting.orgId(), _ -> {
            Instant now = clock.instant();
            if (!channels.lockIfReady(waiting.channelId(), now)) {
                return Optional.empty();
            }
            Duration life = waits.stream().reduce(MAX_DELAY, Duration::plus);
            if (deliveries.dropOlder(waiting.channelId(), now.minus(life), now) > 0) {
                deliveries.prune(waiting.channelId(), limits.loggedDeliveries());
            }
            return deliveries.next(waiting.channelId(), now).map(this::claim);
        });
    }

    private Claim claim(DeliveryEntity row) {
        ChannelEntity channel = channels.findById(row.channelId);
        Optional<String> obstacle = outbox.obstacle(channel);
        if (obstacle.isPresent()) {
            finish(row, DeliveryEntity.State.DROPPED, obstacle.get());
            return new Claim(row, null);
        }
        boolean byMail = channel.type == ChannelEntity.Type.EMAIL;
        if (!byMail && row.attempts > 0 && !quotas.take(row.orgId, Quotas.Kind.RETRIES)) {
            row.error = quotas.exhausted(Quotas.Kind.RETRIES);
            row.dueAt = quotas.nextDay();
            return new Claim(row, null);
        }
        outbound.add(row.orgId, byMail ? Outbound.Kind.ALERT_MAIL : Outbound.Kind.WEBHOOK, 1);
        row.attempts++;
        row.dueAt = clock.instant().plus(byMail ? MailAttempts.LEASE : LEASE);
        pause(channel.id, interval(channel));
        return new Claim(row, channel);
    }

    /** A test is tried once. */
    private Void settle(DeliveryEntity claimed, Sender.Outcome outcome) {
        DeliveryEntity row = deliveries.findById(claimed.id, LockModeType.PESSIMISTIC_WRITE);
        if (row == null
                || row.state != DeliveryEntity.State.PENDING
                || (row.attempts != claimed.attempts && outcome.error() != null)) {
            return null;
        }
        row.status = outcome.status();
        if (outcome.error() == null) {
            finish(row, DeliveryEntity.State.DELIVERED, null);
        } else if (row.alertId == null
                || row.attempts > waits.size()
                || outcome.equals(Sender.Outcome.ADDRESS_REFUSED)) {
            LOG.debugf("delivery %s failed for good: %s", row.id, outcome.error());
            finish(row, DeliveryEntity.State.FAILED, outcome.error());
        } else {
            row.error = outcome.error();
            row.dueAt = clock.instant().plus(longer(waits.get(row.attempts - 1), outcome.retryAfter()));
        }
        return null;
    }

    private void finish(DeliveryEntity row, DeliveryEntity.State end, String why) {
        row.finish(end, why, clock.instant());
        deliveries.prune(row.channelId, limits.loggedDeliveries());
    }
}
