package io.penstock.jetstream.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Stored;
import io.penstock.jetstream.TestingRegions;
import io.penstock.jetstream.TestingRegions.Disks;
import io.penstock.jetstream.TestingRegions.Region;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import java.util.Base64;
import java.util.Set;
import java.util.TreeSet;

/** A region with the one stream that it has in a history of failovers, and the control plane's connection to it. */
final class TestingSite {
    final Region region;
    final String name;
    private final TestingRegions regions;

    /** The jobs on its disks while it is down; null while it runs. */
    private Set<String> heldWhileDown;

    TestingSite(TestingRegions regions, Region region, String name) {
        this.regions = regions;
        this.region = region;
        this.name = name;
    }

    boolean isUp() {
        return heldWhileDown == null;
    }

    void kill() {
        heldWhileDown = held();
        regions.gateways.cut(region.name);
        region.kill();
    }

    /** It stays cut off until the gateways are healed. */
    void start(Disks disks) {
        region.replaceDisks(disks);
        region.start();
        heldWhileDown = null;
    }

    /** Null when the region does not have it. */
    StreamLeader stream() {
        return region.hosts.all().getFirst().account("A").stream(name);
    }

    /** Null without the stream. */
    StreamRole role() {
        StreamLeader stream = stream();
        return stream == null ? null : stream.account().role(stream.machine().config());
    }

    /** The payloads of its messages and redriven jobs. */
    Set<String> held() {
        if (!isUp()) {
            return heldWhileDown;
        }
        Set<String> held = new TreeSet<>();
        if (stream() != null) {
            held.addAll(Stored.payloads(stream()));
            for (ConsumerState consumer : stream().machine().consumers()) {
                if (consumer.deadLetters() != null) {
                    consumer.deadLetters().redriven().forEach(job -> held.add(new String(job.payload(), UTF_8)));
                }
            }
        }
        return held;
    }

    /** Sends {@code STREAM.<verb>} for its stream as the control plane, which former names do not redirect. */
    JsonNode ok(String verb, String body) {
        JsonNode answer = region.a.manage("STREAM." + verb + "." + name, body);
        assertThat(answer.get("error")).as("%s of %s", verb, name).isNull();
        return answer;
    }

    /** The payload of a message in an answer. */
    static String decode(JsonNode message) {
        return new String(Base64.getDecoder().decode(message.get("data").asText()), UTF_8);
    }

    @Override
    public String toString() {
        return region.name;
    }
}
