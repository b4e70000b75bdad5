package io.penstock.controlplane.activity.sample;

import io.penstock.connectorapi.ConnectorNames;
import io.penstock.controlplane.activity.sample.Health.State;
import io.penstock.controlplane.clients.broker.BrokerTimes;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.ConsumerMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The rules for a consumer's health. Pure. */
public final class ConsumerHealth {
    /** A lag from which a consumer is behind. One that is also blocked and has had no ack for so long is at fault. */
    static final Duration LONG_LAG = Duration.ofMinutes(5);

    /** Fewer unacknowledged messages may be a few that always fail, on a quiet stream. */
    private static final int MANY_UNACKNOWLEDGED = 100;

    /** A worker that catches up has no pull waiting between two batches, so it counts as present for this long. */
    private static final Duration BETWEEN_BATCHES = Duration.ofSeconds(10);

    private static final int FEW_BESIDE_AN_IMPORT = 100;

    private ConsumerHealth() {}

    public static Health of(ConsumerSample consumer, Instant now) {
        if (consumer.isStandby()) {
            return new Health(State.HELD, "standby", "Standby");
        }
        ConsumerInfo info = consumer.info();
        boolean behind = isBehind(consumer) && !worksOffAnImport(consumer, now);
        boolean acking = isAcking(info, now);
        State blocked = behind && !acking ? State.FAULT : State.WATCH;
        String stall = stallReason(consumer);
        String reason = "nobody_pulling".equals(stall) && isBetweenBatches(info, now) ? "" : stall;

        if (info.name().startsWith(ConnectorNames.consumer("conn_")) && "nobody_pulling".equals(reason)) {
            return new Health(State.WATCH, reason, "Its connector is not copying");
        }
        return switch (reason) {
            case "" -> moving(consumer, behind, acking);
            case "paused" -> new Health(State.HELD, reason, "Paused");
            case "dead_letter_refused" -> new Health(State.FAULT, reason, "Dead letters are refused");
            case "archive_unavailable" -> new Health(State.FAULT, reason, "The archive cannot be read");
            case "filter_matches_nothing" -> new Health(State.WATCH, reason, "Its filter matches nothing");
            case "keys_blocked" -> new Health(blocked, reason, "Messages wait behind their keys");
            case "rate_limited" ->
                behind
                        ? new Health(State.WATCH, reason, "Its rate holds messages back")
                        : moving(consumer, false, acking);
            case "nobody_pulling" ->
                !behind && expiresSoon(info)
                        ? Health.STEADY
                        : new Health(blocked, reason, info.isPush() ? "Nobody subscribes" : "Nobody is pulling");
            case "ack_window_full" ->
                new Health(blocked, reason, neverAcknowledges(consumer) ? takenOnly(info) : fullWindow(info));
            default -> new Health(State.WATCH, reason, "Stuck: " + reason.replace('_', ' '));
        };
    }

    public static boolean isBehind(ConsumerSample consumer) {
        return consumer.lag()
                .filter(lag -> lag.compareTo(patience(consumer.info())) >= 0)
                .isPresent();
    }

    /**
     * Whether the backlog is that of one key, which advances while the others are served. While workers are free, it may be that
     * of all the keys that the status names. Such a lag is what a key limit is for.
     */
    public static boolean worksOffAnImport(ConsumerSample consumer, Instant now) {
        ConsumerInfo info = consumer.info();
        String stall = stallReason(consumer);
        boolean moving = stall.isEmpty() || ("nobody_pulling".equals(stall) && isBetweenBatches(info, now));
        if (!moving
                || !isAcking(info, now)
                || !ConsumerMetadata.asFields(info.config()).has(ConsumerMetadata.KEY_LIMIT)) {
            return false;
        }
        List<BusyKey> keys = BusyKey.of(consumer);
        long imported = keys.stream()
                .limit(info.numWaiting() > 0 ? keys.size() : 1)
                .filter(key -> key.running() > 0)
                .mapToLong(BusyKey::waiting)
                .sum();
        return info.numPending() - imported < Math.min(imported, FEW_BESIDE_AN_IMPORT);
    }

    private static boolean isAcking(ConsumerInfo info, Instant now) {
        return BrokerTimes.of(info.lastAck())
                .filter(last -> last.plus(patience(info)).isAfter(now))
                .isPresent();
    }

    /**
     * Whether workers take messages and have never answered one, although the window is full, a message came again or the
     * consumer is behind. A higher limit or dead letters would then only hand them more.
     */
    public static boolean neverAcknowledges(ConsumerSample consumer) {
        ConsumerInfo info = consumer.info();
        boolean answered = BrokerTimes.of(info.lastAck()).isPresent()
                || consumer.status().path("acks").asLong() > 0
                || consumer.status().path("naks").asLong() > 0;
        boolean overdue =
                "ack_window_full".equals(stallReason(consumer)) || info.numRedelivered() > 0 || isBehind(consumer);
        return info.numAckPending() > 0 && !answered && overdue;
    }

    private static String stallReason(ConsumerSample consumer) {
        return consumer.status().isMissingNode()
                ? reasonByFigures(consumer.info())
                : consumer.status().path("stall_reason").asText("");
    }

    private static boolean isBetweenBatches(ConsumerInfo info, Instant now) {
        return !info.isPush()
                && BrokerTimes.of(info.lastAck())
                        .filter(last -> last.plus(BETWEEN_BATCHES).isAfter(now))
                        .isPresent();
    }

    /** A worker that is within its hold is not late. */
    private static Duration patience(ConsumerInfo info) {
        return info.numAckPending() == 0
                ? LONG_LAG
                : LONG_LAG.plusNanos(ConsumerMetadata.asFields(info.config())
                        .path(ConsumerMetadata.HOLD)
                        .asLong());
    }

    /** Whether the broker is about to delete an unattended consumer, such as one that listed a bucket's keys. */
    private static boolean expiresSoon(ConsumerInfo info) {
        long threshold = info.config().path("inactive_threshold").asLong();
        return !info.config().has("durable_name") && threshold > 0 && threshold <= LONG_LAG.toNanos();
    }

    private static String takenOnly(ConsumerInfo info) {
        return "Its workers have taken " + messages(info.numAckPending()) + " and acknowledged none";
    }

    private static String fullWindow(ConsumerInfo info) {
        long limit = info.maxAckPending();
        return "Delivery waits for acks: " + messages(info.numAckPending()) + " unacknowledged, "
                + (limit > 0 && info.numAckPending() > limit
                        ? "above its limit of " + Health.count(limit)
                        : "which is the limit");
    }

    private static String messages(long count) {
        return Health.count(count) + (count == 1 ? " message" : " messages");
    }

    private static Health moving(ConsumerSample consumer, boolean behind, boolean acking) {
        ConsumerInfo info = consumer.info();
        if (behind && !acking && info.numRedelivered() > 0 && info.numAckPending() >= MANY_UNACKNOWLEDGED) {
            return new Health(State.FAULT, "behind", "Its workers acknowledge nothing");
        }
        if (behind) {
            String late = "More than " + LONG_LAG.toMinutes() + " min behind";
            return new Health(State.WATCH, "behind", neverAcknowledges(consumer) ? takenOnly(info) : late);
        }
        return info.numRedelivered() > 0
                ? new Health(State.WATCH, "redelivering", Health.count(info.numRedelivered()) + " redelivered")
                : Health.STEADY;
    }

    /** The stall reasons that can be told without the broker's status. */
    private static String reasonByFigures(ConsumerInfo info) {
        if (info.isPaused()) {
            return "paused";
        }
        if (info.isWindowFull()) {
            return "ack_window_full";
        }
        boolean attended = info.isPush() ? info.isPushBound() : info.numAckPending() > 0 || info.numWaiting() > 0;
        return info.numPending() > 0 && !attended ? "nobody_pulling" : "";
    }
}
