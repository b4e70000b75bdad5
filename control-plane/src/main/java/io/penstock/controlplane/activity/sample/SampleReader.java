package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.activity.connection.AccountTraffic;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Reservations;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamRecords;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads samples over an account's management connection. The caller checks rights; no transaction may be open. */
@ApplicationScoped
public class SampleReader {
    private static final int JETSTREAM_NOT_ENABLED = 10039;

    /** With it, a stream without a leader is listed without its state. */
    private static final Map<String, String> STALE = Map.of("Penstock-Consistency", "stale");

    private final JetStream jetStream;
    private final AccountTraffic traffic;
    private final Tenancy tenancy;
    private final StreamRecords records;
    private final Clock clock;

    SampleReader(JetStream jetStream, AccountTraffic traffic, Tenancy tenancy, StreamRecords records, Clock clock) {
        this.jetStream = jetStream;
        this.traffic = traffic;
        this.tenancy = tenancy;
        this.records = records;
        this.clock = clock;
    }

    /** Streams, consumers, usage and traffic. It fails only when neither the streams nor the traffic can be read. */
    public Sample everything(String orgId, String accountId, SampleBounds bounds) {
        Instant time = clock.instant();
        Optional<Traffic> counted = traffic(accountId);
        Reading reading = reading(accountId, bounds);
        Reading.Rows listed;
        try {
            listed = streamInfos(reading);
        } catch (ProblemException unanswered) {
            if (counted.isEmpty()) {
                throw unanswered;
            }
            return new Sample(accountId, time, List.of(), false, 0, MissingNode.getInstance(), counted);
        }
        return sample(orgId, accountId, time, reading, listed, usage(reading), counted);
    }

    /** Streams and consumers alone. */
    public Sample streams(String orgId, String accountId, SampleBounds bounds) {
        Instant time = clock.instant();
        Reading reading = reading(accountId, bounds);
        return sample(
                orgId, accountId, time, reading, streamInfos(reading), MissingNode.getInstance(), Optional.empty());
    }

    /** A sample that has only this stream. */
    public Sample stream(String accountId, String stream, SampleBounds bounds) {
        Instant time = clock.instant();
        List<StreamSample> one =
                reading(accountId, bounds).streams(List.of(jetStream.streamAsKnown(accountId, stream)));
        return new Sample(accountId, time, one, true, 1, MissingNode.getInstance(), Optional.empty());
    }

    /** Adds status and lag to the infos of some consumers; the order changes. */
    public List<ConsumerSample> consumers(String accountId, List<ConsumerInfo> infos) {
        SampleBounds quick = SampleBounds.QUICK;
        return reading(accountId, new SampleBounds(0, 0, infos.size(), quick.time()))
                .consumers(infos);
    }

    private Sample sample(
            String orgId,
            String accountId,
            Instant time,
            Reading reading,
            Reading.Rows listed,
            JsonNode usage,
            Optional<Traffic> counted) {
        List<StreamInfo> living = listed.rows().stream().map(StreamInfo::new).toList();
        JsonNode reserved = Reservations.addTo(usage, living);
        if (!living.isEmpty()) {
            Predicate<StreamInfo> deleted = tenancy.runAs(orgId, scope -> records.deletedIn(accountId));
            living = living.stream()
                    .filter(deleted.negate())
                    .filter(info -> !StreamKind.storesSnapshot(info.name()))
                    .toList();
        }
        long total = listed.total() - (listed.rows().size() - living.size());
        return new Sample(accountId, time, reading.streams(living), listed.complete(), total, reserved, counted);
    }

    /** A sum that lacks a region would show as a drop. */
    private static JsonNode usage(Reading reading) {
        JsonNode usage = reading.ask("INFO", null);
        return usage.path("missing_regions").isEmpty() ? usage : MissingNode.getInstance();
    }

    private static Reading.Rows streamInfos(Reading reading) {
        try {
            return reading.streamInfos();
        } catch (ProblemException refused) {
            if (Integer.valueOf(JETSTREAM_NOT_ENABLED).equals(refused.params().get("err_code"))) {
                return Reading.Rows.NONE;
            }
            throw refused;
        }
    }

    private Reading reading(String accountId, SampleBounds bounds) {
        JetStreamCalls calls = (api, body) -> "STREAM.LIST".equals(api)
                ? jetStream.publish(
                        accountId, "$JS.API." + api, STALE, body.toString().getBytes(StandardCharsets.UTF_8))
                : jetStream.call(accountId, api, body);
        return new Reading(calls, bounds, clock);
    }

    private Optional<Traffic> traffic(String accountId) {
        try {
            AccountTraffic.Reading reading = traffic.read(accountId);
            List<Traffic.Node> nodes = reading.nodes().stream()
                    .map(node -> new Traffic.Node(
                            node.serverId(),
                            node.since(),
                            node.connections(),
                            node.leafLinks(),
                            new Traffic.Counts(
                                    node.inMessages(),
                                    node.inBytes(),
                                    node.outMessages(),
                                    node.outBytes(),
                                    node.unroutedMessages(),
                                    node.slowConsumers())))
                    .toList();
            return Optional.of(new Traffic(nodes, reading.missingNodes().isEmpty()));
        } catch (ProblemException unanswered) {
            return Optional.empty();
        }
    }
}
