package io.penstock.broker.sharing;

import io.penstock.broker.Account;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Management;
import io.penstock.broker.MessageTarget;
import io.penstock.broker.RoutedMessage;
import io.penstock.broker.Subscription;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.permission.HeaderRights;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.sharing.LatencyTracker.Outcome;
import io.penstock.broker.tracing.MessageTrace;
import io.penstock.broker.tracing.TraceHeaders;
import io.penstock.protocol.SubjectMappings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A service import at work: a function in the importing account that carries requests into the exporting one under
 * their other subject, and gives them a reply subject that leads back.
 */
final class ServiceImport implements MessageTarget, Wiring {
    // Replies of this form are understood by JetStream as they are and lead nowhere else.
    private static final String ACK_PREFIX = "$JS.ACK.";

    /** How long the events of other servers find their way back. */
    private static final Duration TRACE_PATIENCE = Duration.ofSeconds(10);

    private final Account importer;
    private final Account exporter;
    private final ImportSpec spec;
    private final ExportSpec export;
    private final ReplyRoutes replies;
    private final RequestInfo requestInfo;
    // Null when the export is not measured.
    private final LatencyTracker latency;
    private Subscription subscription;

    private ServiceImport(
            Account importer,
            Account exporter,
            ImportSpec spec,
            ExportSpec export,
            ReplyRoutes replies,
            RequestInfo requestInfo,
            LatencyTracker latency) {
        this.importer = importer;
        this.exporter = exporter;
        this.spec = spec;
        this.export = export;
        this.replies = replies;
        this.requestInfo = requestInfo;
        this.latency = latency;
    }

    static ServiceImport wire(
            Account importer,
            Account exporter,
            ImportSpec spec,
            ExportSpec export,
            ReplyRoutes replies,
            RequestInfo requestInfo,
            LatencyTracker latency) {
        ServiceImport wired = new ServiceImport(importer, exporter, spec, export, replies, requestInfo, latency);
        // The node a request is put to carries it over; the other nodes meet it in the exporting account.
        wired.subscription = importer.subscribeLocal(spec.path().local(), null, wired);
        return wired;
    }

    @Override
    public int deliver(RoutedMessage message) {
        String subject = spec.path().toRemote(message.route());
        String mapped = exporter.mappings().map(subject, ThreadLocalRandom.current()::nextInt);
        if (mapped == null
                || SubjectMappings.isTooLong(subject, mapped)
                || Management.isInbox(mapped)
                || (exporter.restriction().stopsAll() && reachesStoredData(mapped))
                || !staysWithinShare(message, mapped, mapped.startsWith("$JS."))
                || (Management.isPrivileged(mapped) && message.origin().management())) {
            return 0;
        }
        MessageTrace trace = message.trace();
        if (trace != null) {
            trace.imported(exporter.name(), message.route(), mapped);
            if (trace.isOnly()) {
                return carry(message, mapped, null, requestInfo.addTo(message, spec.share(), exporter.isSystem()));
            }
        }
        LatencyTracker.Measurement measurement = latency == null ? null : latency.begin(message, spec.share());
        byte[] headers = requestInfo.addTo(message, spec.share(), exporter.isSystem());
        if (!staysWithinShare(message, mapped, true)) {
            // Subscribers get the message, but an edge site's stream must refuse it.
            headers = HeaderRights.refusedByStreams(headers);
        }
        String reply = message.reply();
        if (reply == null || reply.isEmpty() || (reply.startsWith(ACK_PREFIX) && !isFromLeaf(message))) {
            if (measurement != null) {
                latency.failed(measurement, Outcome.BAD_REQUEST);
            }
            return carry(message, mapped, reply, headers);
        }
        String routed = replies.openFor(
                mapped, importer, reply, message.answerAuthority(importer), export, latency, measurement);
        int reached = routed == null ? 0 : carry(message, mapped, routed, headers);
        if (reached == 0 && routed != null) {
            replies.cancel(routed);
        }
        if (reached == 0 && measurement != null) {
            latency.failed(measurement, Outcome.UNAVAILABLE);
        }
        return reached;
    }

    /**
     * Requests on these subjects can read or remove a suspended account's data. Other writes go on to their stream, which
     * refuses them with the reason.
     */
    private static boolean reachesStoredData(String subject) {
        return subject.startsWith("$JS.") || subject.startsWith("$KV.") || subject.startsWith("$O.");
    }

    /** Schedules and rollups reach all shared subjects for a sender who may publish to all, else only the message's own. */
    private boolean staysWithinShare(RoutedMessage message, String subject, boolean assumeStream) {
        if (message.headersLength() == 0 || !exporter.isManaged()) {
            return true;
        }
        byte[] headers = message.headers();
        if (!HeaderRights.needsCheck(headers, 0, headers.length)) {
            return true;
        }
        Connection sender = message.connection();
        boolean all = sender != null
                && sender.permissions().publishRights().covers(spec.path().local());
        StreamSubjects stream = exporter.streamFor(subject);
        return HeaderRights.stayWithin(
                new String(headers, StandardCharsets.ISO_8859_1),
                stream == null && assumeStream ? StreamSubjects.UNKNOWN : stream,
                all ? spec.path().remote() : subject);
    }

    /** A leaf node can name any reply subject, and must not have the responder acknowledge the exporter's messages. */
    private static boolean isFromLeaf(RoutedMessage message) {
        return message.connection() != null && message.connection().kind() == ConnectionKind.LEAF;
    }

    /** Forwards the message. If the export allows it, its trace goes along, with a way back for the events. */
    private int carry(RoutedMessage message, String subject, String reply, byte[] headers) {
        MessageTrace trace = message.trace();
        String back = trace == null || !export.allowTrace()
                ? null
                : replies.open(importer, trace.destination(), Authority.DATA, ResponseType.STREAM, TRACE_PATIENCE);
        if (back == null) {
            return message.forward(exporter, subject, reply, headers);
        }
        byte[] traced = HeaderBlock.with(headers, TraceHeaders.DESTINATION, back);
        if (!trace.isOnly() && HeaderBlock.first(traced, TraceHeaders.ONLY) != null) {
            // Beside a traceparent the header had no effect; beside a destination it would.
            traced = HeaderBlock.with(traced, TraceHeaders.ONLY, "false");
        }
        int hops = trace.hops();
        int reached = message.forward(exporter, subject, reply, traced, trace.continuedAt(back));
        if (trace.hops() == hops) {
            replies.cancel(back);
        }
        return reached;
    }

    @Override
    public boolean takesTraces() {
        return true;
    }

    @Override
    public boolean leavesAccount() {
        return true;
    }

    @Override
    public boolean carries(String subject, Account to) {
        return exporter.equals(to) && subject.equals(spec.path().toRemote(subject));
    }

    @Override
    public void close() {
        subscription.remove();
    }
}
