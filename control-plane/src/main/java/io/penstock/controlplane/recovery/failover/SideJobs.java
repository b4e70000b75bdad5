package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import java.util.HashSet;
import java.util.Set;

/** Gives the redriven jobs of a side stream back to their consumers. The broker redrives and removes them, as it does dead letters. */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY, isGetterVisibility = JsonAutoDetect.Visibility.NONE)
final class SideJobs {
    /** The consumers that had their redrive. */
    private final Set<String> offered = new HashSet<>();

    /** The consumer whose redrive must end first; empty for none. */
    private String awaited = "";

    boolean isWaiting() {
        return !awaited.isEmpty();
    }

    /** Asks the broker whether the wait goes on. */
    boolean stillWaits(JetStream jetStream, Found live) {
        if (isWaiting() && !isRedriving(jetStream, live, awaited)) {
            awaited = "";
        }
        return isWaiting();
    }

    /**
     * Begins a wait for the consumer's redrive. Throws 422 if the job cannot reach only its consumer.
     *
     * @return false if the job is to be published instead: a work queue keeps it for one later consumer
     */
    boolean redrive(JetStream jetStream, Found live, String side, String consumer) {
        if (JetStream.ifThere(() -> jetStream.consumer(live.account(), live.name(), consumer))
                        .isEmpty()
                || offered.contains(consumer)) {
            if ("workqueue".equals(live.info().retention())) {
                return false;
            }
            throw SideForm.refused(
                    "It is a job of the consumer " + consumer + ", which is deleted or does not take its subject.");
        }
        if (!isRedriving(jetStream, live, consumer)) {
            jetStream.call(
                    live.account(),
                    "CONSUMER.REDRIVE." + live.name() + "." + consumer,
                    JsonNodeFactory.instance.objectNode().put("all", true).put("stream", side));
            offered.add(consumer);
        }
        awaited = consumer;
        return true;
    }

    private static boolean isRedriving(JetStream jetStream, Found live, String consumer) {
        return JetStream.ifThere(
                        () -> jetStream.call(live.account(), "CONSUMER.STATUS." + live.name() + "." + consumer, null))
                .map(status -> status.at("/redrive/state").asText())
                .filter(Set.of("running", "cancelling")::contains)
                .isPresent();
    }
}
