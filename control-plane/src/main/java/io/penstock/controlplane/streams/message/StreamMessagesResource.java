package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Param;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.ext.web.RoutingContext;
import jakarta.annotation.Nullable;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Lists, searches, exports and tails the messages of a stream. No consumer is made, and nothing is acknowledged. */
@Path("/v1/accounts/{account}/streams/{stream}/messages")
@Tag("streams")
@RunOnVirtualThread
public class StreamMessagesResource {
    /** Most messages of a page. */
    private static final int MAX_PAGE = 100;

    private final AccountAccess accounts;
    private final StreamAccess streams;
    private final Browser browser;
    private final StreamScans scans;
    private final MessageExports exports;
    private final Tails tails;
    private final Slots slots;
    private final Paging paging;
    private final Audit audit;
    private final Decoder.Factory decoders;

    StreamMessagesResource(
            AccountAccess accounts,
            StreamAccess streams,
            Browser browser,
            StreamScans scans,
            MessageExports exports,
            Tails tails,
            Slots slots,
            Paging paging,
            Audit audit,
            Decoder.Factory decoders) {
        this.accounts = accounts;
        this.streams = streams;
        this.browser = browser;
        this.scans = scans;
        this.exports = exports;
        this.tails = tails;
        this.slots = slots;
        this.paging = paging;
        this.audit = audit;
        this.decoders = decoders;
    }

    /** A page of messages. */
    @Schema
    public record MessagePage(
            List<Messages.Message> data,
            Paging.Links page,
            @Doc(optional = true) ScanProgress scan) {}

    /** What one call looked at, and how many sequences are left. */
    @Schema
    public record ScanProgress(
            @Doc("Messages that this call looked at.") long examined,
            @Doc("Sequences left to look at.") long remaining,

            @Doc("Messages for which the expression was neither true nor false. They do not match.")
            long failed,

            @Nullable String firstFailure) {}

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Produces("application/json")
    @Endpoint(
            id = "listMessages",
            summary = "Browse and search messages",
            description = "Makes no consumer and changes nothing, on work queues too. Without `start_seq`, "
                    + "`start_time` and `last`: from the first message. `page[size]` at most 100. A search "
                    + "answers after about a second, so a page may be short or empty; it has ended when "
                    + "`page.next` is null.",
            parameters = {"StartTime", "LastPerSubject", "SearchText", "SearchExpression", "PageSize", "PageAfter"})
    @Param(name = "start_seq", doc = @Doc(value = "From this sequence, oldest first.", format = "uint64"))
    @Param(name = "subject", doc = @Doc("Only these subjects; wildcards allowed."))
    public MessagePage list(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("last")
                    @Doc(
                            value = "The newest n messages, newest first; `page.next` goes to older ones.",
                            type = "integer",
                            minimum = 1,
                            maximum = 100)
                    String last,
            @QueryParam("max_payload")
                    @Doc(
                            value = "Bytes of payload shown of each message.",
                            type = "integer",
                            minimum = 0,
                            maximum = 1048576,
                            byDefault = "16384")
                    String maxPayload,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        MessageQuery wanted = MessageQuery.of(uri.getQueryParameters(), decoders.open(account, stream));
        int newest = last == null ? 0 : (int) MessageResource.number("last", last, 1, MAX_PAGE);
        for (String start : List.of("start_seq", "start_time")) {
            if (last != null && uri.getQueryParameters().containsKey(start)) {
                throw ProblemException.invalidQuery("last", "give `last` or `" + start + "`, not both");
            }
        }
        Browser.Query query = wanted.on(account, stream, MessageResource.preview(maxPayload));
        streams.require(account, stream);
        Supplier<Browser.Result> read = () -> newest > 0
                ? browser.backward(query, window.after() == null ? 0 : Long.parseLong(window.after()), newest)
                : browser.forward(
                        query,
                        window.after() == null ? start(query, wanted) : Long.parseLong(window.after()),
                        window.size());
        Browser.Result result = query.searches() ? slots.in(Slots.Kind.SEARCH, org(account), read) : read.get();
        MessageFilter filter = wanted.filter();
        return new MessagePage(
                result.messages(),
                paging.page(window, result.messages(), result.next()).page(),
                new ScanProgress(result.examined(), result.remaining(), filter.failures(), filter.firstFailure()));
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/export")
    @Endpoint(
            id = "exportMessages",
            summary = "Export messages",
            description = "One part of an export, oldest first: at most 10,000 messages, about 4 MiB or 5 s. Pass "
                    + "`Export-Next` as `page[after]` and append the parts. The export ends at the message that"
                    + " was last when it began. Each part is audited.",
            parameters = {"StartTime", "LastPerSubject", "SearchText", "SearchExpression", "PageAfter"})
    @Param(name = "start_seq", doc = @Doc(value = "From this sequence, oldest first.", format = "uint64"))
    @Param(name = "subject", doc = @Doc("Only these subjects; wildcards allowed."))
    @Returns(
            media = {"application/x-ndjson", "text/csv"},
            headers = {"Export-Messages", "Export-Next"})
    public void export(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("format")
                    @Doc(
                            value = "NDJSON has a `Message` on each line.",
                            values = {"ndjson", "csv"},
                            byDefault = "ndjson")
                    String formatName,
            @QueryParam("limit")
                    @Doc(
                            value = "Most messages of this part.",
                            type = "integer",
                            minimum = 1,
                            maximum = 10000,
                            byDefault = "10000")
                    String limit,
            @Context UriInfo uri,
            @Context RoutingContext routing) {
        Window window = paging.window(uri);
        ExportFormat format = ExportFormat.of(formatName);
        MessageQuery wanted = MessageQuery.of(uri.getQueryParameters(), decoders.open(account, stream));
        int most = MessageExports.MAX_ROWS;
        int rows = limit == null ? most : (int) MessageResource.number("limit", limit, 1, most);
        StreamAccess.Found found = streams.find(account, stream);
        Browser.Query query = wanted.on(account, stream, Integer.MAX_VALUE);
        // The cursor holds the end too, so that an export of a growing stream ends.
        String[] cursor = window.after() == null ? null : window.after().split(" ", 2);
        long from = cursor == null ? start(query, wanted) : Long.parseLong(cursor[0]);
        long to = cursor == null ? found.info().lastSeq() : Long.parseLong(cursor[1]);
        slots.runInTurn(Slots.Kind.EXPORT, org(account), Transfer.of(routing), () -> {
            MessageExports.Part part =
                    exports.build(query, new Browser.Range(from, to, rows, Integer.MAX_VALUE), format, cursor == null);
            audit(query, uri, format, part);
            Map<String, String> headers = new LinkedHashMap<>();
            headers.put("Content-Type", format.mediaType());
            headers.put("Content-Length", Integer.toString(part.bytes().length));
            headers.put("Content-Disposition", StreamedAnswer.attachment(stream + "." + format.extension()));
            headers.put("Export-Messages", Integer.toString(part.rows()));
            if (part.next() <= to) {
                headers.put(
                        "Export-Next",
                        paging.page(window, List.of(), part.next() + " " + to)
                                .page()
                                .next());
            }
            try (StreamedAnswer answer = new StreamedAnswer(routing, headers)) {
                answer.end(part.bytes());
            }
        });
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/tail")
    @Endpoint(
            id = "tailStream",
            summary = "Tail a stream",
            description = "The answer is a line of JSON four times a second. The last line has `end`. Payloads are "
                    + "cut at 4,096 bytes. Makes no consumer.",
            parameters = {"TailStart", "SearchText", "SearchExpression", "TailRate", "TailDuration"})
    @Returns(schema = "MessageTail", media = "application/x-ndjson")
    public void tail(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("subject") @Doc("Only these subjects; wildcards allowed.") String subject) {
        Decoder decoder = decoders.open(account, stream);
        tails.stream(
                streams.find(account, stream),
                subject == null || subject.isBlank() ? ">" : subject.strip(),
                decoder,
                message -> Messages.view(message, Tails.PREVIEW, decoder));
    }

    private long start(Browser.Query query, MessageQuery wanted) {
        return wanted.startTime() == null
                ? wanted.startSeq()
                : scans.sequenceAt(query.account(), query.stream(), wanted.startTime())
                        .orElse(Long.MAX_VALUE);
    }

    private String org(String account) {
        return accounts.require(account).orgId();
    }

    /** The event says that there was a search but not for what: its text is payload, which readers of the log may not see. */
    private void audit(Browser.Query query, UriInfo uri, ExportFormat format, MessageExports.Part part) {
        Map<String, Object> details = Map.of(
                "name", query.stream(),
                "format", format.extension(),
                "subject", query.subject(),
                "searched", query.searches(),
                "continued", uri.getQueryParameters().containsKey("page[after]"),
                "messages", part.rows(),
                "bytes", part.bytes().length);
        accounts.require(query.account(), (scope, row) -> {
            audit.success(scope, "messages.exported", StreamKind.STREAM.path(query.account(), query.stream()), details);
            return null;
        });
    }
}
