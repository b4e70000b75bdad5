package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.core.UriInfo;
import java.time.Clock;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The history of an account, a stream or a consumer. That of a deleted stream or consumer stays readable. */
@Path("/v1/accounts/{account}/metrics")
@Tag("history")
@Produces("application/json")
@RunOnVirtualThread
public class MetricsResource {
    private final AccountAccess access;
    private final History history;
    private final Samples samples;
    private final Clock clock;

    /** Values are stored with single precision, and more digits would be noise. */
    @Schema(description = "One value for each step; null is a gap. Rates are per second.")
    public record MetricLine(
            @Doc(schema = "MetricValue") List<Float> mean,

            @Doc(value = "The highest sample.", schema = "MetricValue")
            List<Float> peak) {}

    @Schema
    public record SeriesBound(
            long used,
            int limit,

            @Doc("Further ones get no history until a place is free.")
            boolean reached) {}

    @Schema
    public record MetricHistory(
            @Doc("The start of the first step.") Instant from,
            @Doc("The end of the last step.") Instant to,

            @Doc("60 within the last 6 hours, 600 within 3 days, else 3600.")
            int stepSeconds,

            @Doc("Whether it has a series.") boolean recorded,
            Map<String, MetricLine> metrics,
            SeriesBound streamSeries,
            SeriesBound consumerSeries) {}

    MetricsResource(AccountAccess access, History history, Samples samples, Clock clock) {
        this.access = access;
        this.history = history;
        this.samples = samples;
        this.clock = clock;
    }

    @GET
    @Requires(Permission.ACCOUNTS_READ)
    @Endpoint(
            id = "getAccountMetrics",
            summary = "Read the history of an account",
            description = "Metrics: `messages_in`, `messages_out`, `bytes_in`, `bytes_out`, `redeliveries`, "
                    + "`connections`, `storage_bytes`, `memory_bytes`, `lag_messages`, `lag_seconds`.",
            parameters = {"MetricsRange", "MetricsFrom", "MetricsTo"})
    public MetricHistory account(@PathParam("account") String account, @Context UriInfo uri) {
        return read(account, SeriesKey.ACCOUNT, uri);
    }

    @GET
    @Path("/streams/{stream}")
    @Requires(Permission.STREAMS_READ)
    @Endpoint(
            id = "getStreamMetrics",
            summary = "Read the history of a stream",
            description = "Metrics: `messages_in`, `messages_out`, `redeliveries`, `storage_bytes`, `messages`, "
                    + "`consumers`, `lag_messages`, `lag_seconds`.",
            parameters = {"MetricsRange", "MetricsFrom", "MetricsTo"})
    public MetricHistory stream(
            @PathParam("account") String account, @PathParam("stream") String stream, @Context UriInfo uri) {
        return read(account, SeriesKey.of(StreamAccess.checked(stream)), uri);
    }

    @GET
    @Path("/streams/{stream}/consumers/{consumer}")
    @Requires(Permission.CONSUMERS_READ)
    @Endpoint(
            id = "getConsumerMetrics",
            summary = "Read the history of a durable consumer",
            description = "Metrics: `messages_out`, `acks`, `redeliveries`, `lag_messages`, `lag_seconds`, "
                    + "`ack_pending`, `waiting_pulls`.",
            parameters = {"MetricsRange", "MetricsFrom", "MetricsTo"})
    public MetricHistory consumer(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @Context UriInfo uri) {
        SeriesKey key = new SeriesKey(StreamAccess.checked(stream), StreamAccess.checked(consumer));
        return read(account, key, uri);
    }

    private MetricHistory read(String account, SeriesKey key, UriInfo uri) {
        MultivaluedMap<String, String> query = uri.getQueryParameters();
        TimeRange range =
                TimeRange.parse(query.getFirst("range"), query.getFirst("from"), query.getFirst("to"), clock.instant());
        String org = access.require(account).orgId();
        samples.wake(org, account);

        History.Found found = history.read(org, account, key, range.from(), range.to());
        Chart chart = found.chart();
        Map<String, MetricLine> lines = new LinkedHashMap<>();
        chart.lines()
                .forEach((metric, line) ->
                        lines.put(metric.code(), new MetricLine(floats(line.mean()), floats(line.peak()))));
        return new MetricHistory(
                chart.from(),
                chart.to(),
                chart.resolution().seconds(),
                found.recorded(),
                lines,
                bound(found.streams()),
                bound(found.consumers()));
    }

    private static List<Float> floats(List<Double> values) {
        return values.stream()
                .map(value -> value == null ? null : value.floatValue())
                .toList();
    }

    private static SeriesBound bound(History.SeriesUse use) {
        return new SeriesBound(use.used(), use.limit(), use.used() >= use.limit());
    }
}
