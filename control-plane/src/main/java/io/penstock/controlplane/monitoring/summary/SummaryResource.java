package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.controlplane.monitoring.advisor.AdvisorStates;
import io.penstock.controlplane.monitoring.summary.StreamLists.View;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;

/** An account's streams and consumers with their health. */
@Path("/v1")
@Tag("history")
@Produces("application/json")
@RunOnVirtualThread
public class SummaryResource {
    /** Rows of each list of the overview. */
    private static final int TOP = 8;

    private final AccountAccess access;
    private final StreamAccess streams;
    private final CurrentState current;
    private final AdvisorStates findings;
    private final Paging paging;

    /** Where the rows come from, and how many the account has. */
    @Schema
    public record SampleInfo(
            Instant takenAt,

            @Doc("Whether the broker was read for this call.")
            boolean live,

            @Doc("False when a bound cut a list, or a part could not be read.")
            boolean complete,

            @Doc("All that there are, listed or not, those of buckets included.")
            long streams,

            @Doc("All of the listed streams.") long consumers) {}

    @Schema(description = "Rows of each view, whatever the filters.")
    public record StreamCounts(long streams, long needsLook, long workqueue, long noConsumer, long buckets) {}

    /** Sums over some streams; those without a leader add nothing. */
    @Schema(description = "Streams without a leader add nothing.")
    public record StreamTotals(
            @Doc(format = "uint64") String messages,
            long bytes,

            @Nullable @Doc("Messages stored, per second; null while unknown.")
            Double inRate,

            long withoutLeader) {}

    @Schema(description = "Before `filter[health]` and `filter[text]`.")
    public record ConsumerCounts(long consumers, long needsLook, long held) {}

    @Schema
    public record StreamSummaryPage(
            List<StreamSummary> data,
            Paging.Links page,
            @Doc("Rows that match.") long total,
            StreamCounts counts,
            StreamTotals totals,
            SampleInfo sample) {}

    @Schema
    public record ConsumerSummaryPage(
            List<ConsumerSummary> data,
            Paging.Links page,
            @Doc("Rows that match.") long total,
            ConsumerCounts counts,
            SampleInfo sample) {}

    /** The fields on consumers are null without the right to see consumers. */
    @Schema
    public record AccountOverview(
            SampleInfo sample,
            StreamTotals totals,
            List<StreamSummary> busiestStreams,
            List<StreamSummary> streamsFurthestBehind,
            long streamsWithConsumers,
            List<StreamSummary> streamsWithProblems,
            long streamsWithProblemsCount,
            @Nullable @Doc("Null without `consumers:read`.") List<ConsumerSummary> consumersNeedingLook,
            @Nullable Long consumersNeedingLookCount) {}

    SummaryResource(
            AccountAccess access, StreamAccess streams, CurrentState current, AdvisorStates findings, Paging paging) {
        this.access = access;
        this.streams = streams;
        this.current = current;
        this.findings = findings;
        this.paging = paging;
    }

    @GET
    @Path("/accounts/{account}/stream-summaries")
    @Requires(Permission.STREAMS_READ)
    @Endpoint(
            id = "listStreamSummaries",
            summary = "List streams with their health",
            description = "An account with more than 256 streams or 256 consumers is answered from its latest "
                    + "sample; see `sample`.",
            parameters = {"PageSize", "PageAfter"})
    public StreamSummaryPage streams(
            @PathParam("account") String account,
            @QueryParam("filter[view]")
                    @DefaultValue("streams")
                    @Doc(
                            value = "`streams` leaves out the streams of buckets.",
                            values = {"streams", "needs_look", "workqueue", "no_consumer", "buckets", "all"},
                            byDefault = "streams")
                    String view,
            @QueryParam("filter[text]") @DefaultValue("") @Doc("Part of the name or of a subject, in any case.")
                    String text,
            @QueryParam("sort")
                    @DefaultValue("health")
                    @Doc(
                            value = "`health` puts trouble first. A leading `-` sorts in descending order.",
                            values = {
                                "health",
                                "-health",
                                "name",
                                "-name",
                                "messages",
                                "-messages",
                                "bytes",
                                "-bytes",
                                "in_rate",
                                "-in_rate",
                                "consumer_count",
                                "-consumer_count",
                                "lag_messages",
                                "-lag_messages",
                                "lag_seconds",
                                "-lag_seconds",
                                "last_time",
                                "-last_time"
                            },
                            byDefault = "health")
                    String sort,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        Predicate<StreamSummary> matches = StreamLists.matching(View.parse(view), text);
        Scope scope = access.require(account);

        CurrentState.Shown shown = current.ofAccount(scope.orgId(), account);
        RankedRows rows = ranked(account, shown);
        List<StreamSummary> all = rows.streams();
        List<StreamSummary> found = select(all, matches, StreamLists.order(sort, rows));
        Paging.Page<StreamSummary> page = page(window, found);
        StreamCounts counts = new StreamCounts(
                View.STREAMS.count(all),
                View.NEEDS_LOOK.count(all),
                View.WORKQUEUE.count(all),
                View.NO_CONSUMER.count(all),
                View.BUCKETS.count(all));
        StreamTotals totals = totals(all.stream().filter(View.STREAMS::holds).toList());
        return new StreamSummaryPage(page.data(), page.page(), found.size(), counts, totals, info(shown));
    }

    @GET
    @Path("/accounts/{account}/stream-summaries/{stream}")
    @Requires(Permission.STREAMS_READ)
    @Endpoint(
            id = "getStreamSummary",
            summary = "Show a stream with its health",
            description = "The health includes that of its consumers.")
    public StreamSummary stream(@PathParam("account") String account, @PathParam("stream") String stream) {
        return ranked(account, ofStream(account, stream)).streams().getFirst();
    }

    @GET
    @Path("/accounts/{account}/consumers")
    @Requires(Permission.CONSUMERS_READ)
    @Endpoint(
            id = "listConsumerSummaries",
            summary = "List the consumers of all streams with their lag and health",
            description = "An account with more than 256 streams or 256 consumers is answered from its latest "
                    + "sample; see `sample`.",
            parameters = {"PageSize", "PageAfter"})
    public ConsumerSummaryPage consumers(
            @PathParam("account") String account,
            @QueryParam("filter[stream]") @Doc("Only those of this stream.") String stream,
            @QueryParam("filter[health]")
                    @Doc(
                            value = "`needs_look` is `fault` or `watch`.",
                            values = {"needs_look", "fault", "watch", "held", "steady"})
                    String health,
            @QueryParam("filter[text]")
                    @DefaultValue("")
                    @Doc("Part of the name, the stream or a filter subject, in any case.")
                    String text,
            @QueryParam("sort")
                    @DefaultValue("health")
                    @Doc(
                            value = "`health` puts trouble first, then those furthest behind. A leading `-` sorts in "
                                    + "descending order.",
                            values = {
                                "health",
                                "-health",
                                "name",
                                "-name",
                                "stream_name",
                                "-stream_name",
                                "lag_messages",
                                "-lag_messages",
                                "lag_seconds",
                                "-lag_seconds",
                                "num_ack_pending",
                                "-num_ack_pending",
                                "num_redelivered",
                                "-num_redelivered",
                                "out_rate",
                                "-out_rate",
                                "last_delivered_at",
                                "-last_delivered_at"
                            },
                            byDefault = "health")
                    String sort,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        Predicate<ConsumerSummary> matches = ConsumerLists.matching(health, text);

        CurrentState.Shown shown = stream == null
                ? current.ofAccount(access.require(account).orgId(), account)
                : ofStream(account, stream.strip());
        RankedRows rows = ranked(account, shown);
        List<ConsumerSummary> all = rows.consumers();
        List<ConsumerSummary> found = select(all, matches, ConsumerLists.order(sort, rows));
        Paging.Page<ConsumerSummary> page = page(window, found);
        ConsumerCounts counts = new ConsumerCounts(
                all.size(),
                all.stream().filter(row -> row.health().state().needsLook()).count(),
                all.stream().filter(ConsumerSummary::held).count());
        return new ConsumerSummaryPage(page.data(), page.page(), found.size(), counts, info(shown));
    }

    @GET
    @Path("/accounts/{account}/overview")
    @Requires(Permission.STREAMS_READ)
    @Endpoint(
            id = "getAccountOverview",
            summary = "Show what flows and what needs a look",
            description = "Each list has at most 8 rows. An account with more than 256 streams or 256 consumers is "
                    + "answered from its latest sample; see `sample`.")
    public AccountOverview overview(@PathParam("account") String account) {
        Scope scope = access.require(account);
        CurrentState.Shown shown = current.ofAccount(scope.orgId(), account);
        RankedRows rows = ranked(account, shown);
        List<StreamSummary> all = rows.streams();
        boolean mayConsumers = scope.rights().allows(Permission.CONSUMERS_READ, scope.projectId());

        List<StreamSummary> consumed = select(
                all,
                row -> row.consumerCount() != null && row.consumerCount() > 0,
                StreamLists.order("-lag_seconds", rows));
        List<StreamSummary> troubled = select(all, row -> !row.problems().isEmpty(), StreamLists.order("health", rows));
        List<ConsumerSummary> stuck =
                select(rows.consumers(), ConsumerLists.matching("needs_look", ""), ConsumerLists.order("health", rows));
        return new AccountOverview(
                info(shown),
                totals(all),
                top(select(all, row -> row.inRate() != null && row.inRate() > 0, StreamLists.order("-in_rate", rows))),
                top(consumed),
                consumed.size(),
                top(troubled),
                troubled.size(),
                mayConsumers ? top(stuck) : null,
                mayConsumers ? Long.valueOf(stuck.size()) : null);
    }

    private RankedRows ranked(String account, CurrentState.Shown shown) {
        return new RankedRows(
                shown.snapshot(),
                access.require(account, (scope, _) -> new OpenFindings(findings.open(scope, account))));
    }

    private CurrentState.Shown ofStream(String account, String stream) {
        streams.require(account, stream);
        return current.ofStream(access.require(account).orgId(), account, stream);
    }

    /** The cursor is an offset, since most orders follow figures that change between two calls. */
    private <T> Paging.Page<T> page(Window window, List<T> rows) {
        int from = Math.min(rows.size(), window.after() == null ? 0 : Integer.parseInt(window.after()));
        int to = Math.min(rows.size(), from + window.size());
        return paging.page(window, rows.subList(from, to), to < rows.size() ? Integer.toString(to) : null);
    }

    private static <T> List<T> select(List<T> rows, Predicate<T> matches, Comparator<T> order) {
        return rows.stream().filter(matches).sorted(order).toList();
    }

    private static <T> List<T> top(List<T> rows) {
        return rows.subList(0, Math.min(TOP, rows.size()));
    }

    private static StreamTotals totals(List<StreamSummary> rows) {
        List<StreamSummary> led =
                rows.stream().filter(row -> row.bytes() != null).toList();
        return new StreamTotals(
                Long.toString(sum(led, row -> Order.count(row.messages()))),
                sum(led, StreamSummary::bytes),
                led.stream()
                        .map(StreamSummary::inRate)
                        .filter(Objects::nonNull)
                        .reduce(Double::sum)
                        .orElse(null),
                rows.size() - led.size());
    }

    private static long sum(List<StreamSummary> rows, Function<StreamSummary, Long> part) {
        return rows.stream().mapToLong(part::apply).sum();
    }

    private static SampleInfo info(CurrentState.Shown shown) {
        Snapshot snapshot = shown.snapshot();
        return new SampleInfo(
                snapshot.time(), shown.live(), snapshot.complete(), snapshot.streamTotal(), snapshot.consumerTotal());
    }
}
