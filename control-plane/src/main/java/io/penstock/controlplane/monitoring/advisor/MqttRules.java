package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import io.penstock.controlplane.streams.mqtt.MqttDrops;
import java.util.ArrayList;
import java.util.List;

/** The findings on MQTT messages that the broker dropped or refused. Pure. */
final class MqttRules {

    private MqttRules() {}

    static void check(Facts facts, Thresholds thresholds, Trends trends, Verdicts verdicts) {
        if (facts.mqtt().isEmpty()) {
            verdicts.undecided(FindingKind.MQTT_MESSAGES_DROPPED);
            verdicts.undecided(FindingKind.MQTT_PUBLISHES_REFUSED);
            return;
        }
        JsonNode counts = facts.mqtt().get();
        List<Evidence> dropped = new ArrayList<>();
        List<Evidence> refused = new ArrayList<>();
        for (MqttDrops drops : MqttDrops.of(counts)) {
            long recent = trends.observe(
                    new Trends.Counter("mqtt_" + drops.reason(), Target.account(), ""), counts, drops.count());
            if (recent > 0) {
                (drops.refusedOnArrival() ? refused : dropped).add(Evidence.count(drops.description(), recent));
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
                    "If the queue was full, enlarge it or remove the sessions of absent devices on the MQTT page."
                            + " Otherwise check the subscribers' topics and maximum packet size.",
                    List.of(),
                    ""));
        }
        if (!refused.isEmpty()) {
            verdicts.found(new Finding(
                    FindingKind.MQTT_PUBLISHES_REFUSED,
                    Severity.WARNING,
                    Target.account(),
                    "MQTT publishes are refused",
                    "The broker refused " + total(refused) + window,
                    refused,
                    "Check the devices' topics, the account's limits and the streams that take these topics."
                            + " MQTT 3.1.1 and QoS 0 give the publisher no reason.",
                    List.of(),
                    ""));
        }
    }

    private static String total(List<Evidence> counts) {
        return Figures.count(
                counts.stream().mapToLong(one -> (long) one.value()).sum(), "message");
    }
}
