package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import io.penstock.controlplane.streams.mqtt.MqttDrops;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.List;

/** The findings on MQTT's limits, and on messages that the broker dropped or refused. Pure. */
final class MqttRules {

    private MqttRules() {}

    static void check(Facts facts, Thresholds thresholds, Trends trends, Verdicts verdicts) {
        if (facts.mqtt().isEmpty()) {
            verdicts.undecided(FindingKind.MQTT_MESSAGES_DROPPED);
            verdicts.undecided(FindingKind.MQTT_PUBLISHES_REFUSED);
            verdicts.undecided(FindingKind.MQTT_SESSIONS_FULL);
            verdicts.undecided(FindingKind.MQTT_RETAINED_FULL);
            return;
        }
        JsonNode counts = facts.mqtt().get();
        limits(counts, verdicts);
        List<Evidence> dropped = new ArrayList<>();
        List<Evidence> refused = new ArrayList<>();
        long notKept = 0;
        for (MqttDrops drops : MqttDrops.of(counts)) {
            long recent = trends.observe(
                    new Trends.Counter("mqtt_" + drops.reason(), Target.account(), ""), counts, drops.count());
            if (drops.countedTwice()) {
                notKept = recent;
            } else if (recent > 0) {
                (drops.refusedOnArrival() ? refused : dropped)
                        .add(Evidence.affectedMessages(drops.description(), recent));
            }
        }
        String window = " in the last " + Figures.span(thresholds.window()) + ".";
        if (!dropped.isEmpty()) {
            verdicts.found(new Finding(
                    FindingKind.MQTT_MESSAGES_DROPPED,
                    Severity.CRITICAL,
                    Target.account(),
                    "MQTT subscribers are missing messages",
                    "The broker dropped " + total(dropped) + window,
                    dropped,
                    "If the queue was full, remove the sessions of absent devices on the MQTT page,"
                            + " or enlarge the queue or the account's storage."
                            + " Otherwise check the subscribers' topics and maximum packet size.",
                    List.of(),
                    ""));
        }
        if (!refused.isEmpty()) {
            verdicts.found(new Finding(
                    FindingKind.MQTT_PUBLISHES_REFUSED,
                    notKept > 0 ? Severity.CRITICAL : Severity.WARNING,
                    Target.account(),
                    "MQTT publishes are refused",
                    "The broker refused " + total(refused) + window
                            + (notKept > 0 ? " The dead letters had no room for " + Figures.count(notKept) + "." : ""),
                    refused,
                    "Check the devices' topics, the account's limits and the streams that take these topics."
                            + " MQTT 3.1.1 and QoS 0 give the publisher no reason."
                            + " Send or discard the dead letters on the MQTT page.",
                    List.of(),
                    ""));
        }
    }

    private static void limits(JsonNode counts, Verdicts verdicts) {
        LimitRules.nearLimit(
                        FindingKind.MQTT_SESSIONS_FULL,
                        "MQTT sessions and shared groups",
                        counts.path("sessions").asLong()
                                + counts.path("shared_groups").asLong(),
                        counts.path("max_sessions").asLong(),
                        "Remove offline sessions on the MQTT page, and give each device a fixed client id."
                                + " The limit is twice the account's limit of connections, up to 100,000.")
                .ifPresent(verdicts::found);
        LimitRules.nearLimit(
                        FindingKind.MQTT_RETAINED_FULL,
                        "Retained MQTT topics",
                        counts.at("/retained/messages").asLong(),
                        MqttStreams.MAX_RETAINED_TOPICS,
                        "Remove retained messages on the MQTT page, or publish them with an expiry.")
                .ifPresent(verdicts::found);
    }

    private static String total(List<Evidence> counts) {
        return Figures.count(
                counts.stream().mapToLong(one -> (long) one.value()).sum(), "message");
    }
}
