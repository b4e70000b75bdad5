package io.penstock.jetstream.api.consumer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.config.ConsumerConfigRules;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.delivery.Puller;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.ConsumerStatus;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.PullRequest;
import io.penstock.storage.StorageException;
import java.util.ArrayList;
import java.util.List;

/** Requests that look at consumers, and requests for messages. */
public final class ConsumerRequests {
    private static final String LISTED = "consumer_list_response";
    private static final String SHOWN = "consumer_info_response";

    private static final int DEFAULT_PENDING_PAGE = 100;
    private static final int MOST_PENDING_PAGE = 1_000;

    private final JetStreamOptions options;

    public ConsumerRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void names(ApiCall call, String stream) throws InvalidJsonException {
        Requests.Paged request = Calls.optional(call, Requests.Paged.class, options.strict());
        ConsumerTable all = Calls.stream(call, stream).machine().consumerTable();
        int from = Pages.from(request.offset(), all.listed());
        ObjectNode fields = Pages.page(all.listed(), from, Views.NAMES_PAGE);
        ArrayNode names = fields.putArray("consumers");
        all.page(from, Views.NAMES_PAGE).forEach(c -> names.add(c.name()));
        Responder.ok(call, "consumer_names_response", fields);
    }

    public void list(ApiCall call, String stream) throws InvalidJsonException {
        Requests.Paged request = Calls.optional(call, Requests.Paged.class, options.strict());
        StreamLeader owner = Calls.stream(call, stream);
        ConsumerTable all = owner.machine().consumerTable();
        int from = Pages.from(request.offset(), all.listed());
        List<ConsumerState> page = all.page(from, Views.LIST_PAGE);
        List<String> names = new ArrayList<>();
        for (long bytes = 0; names.size() < page.size() && bytes < Pages.INFO_BYTES; ) {
            ConsumerState next = page.get(names.size());
            names.add(next.name());
            bytes += Pages.bytes(next.config());
        }
        // Some clients add the limit to the offset.
        ObjectNode fields = Pages.page(all.listed(), from, names.size() < page.size() ? names.size() : Views.LIST_PAGE);
        ConsumerInfos.ofAll(call, LISTED, owner, names, infos -> {
            fields.putArray("consumers").addAll(infos);
            Responder.ok(call, LISTED, fields);
        });
    }

    public void info(ApiCall call, String stream, String name) {
        Calls.expectEmpty(call);
        StreamLeader owner = Calls.stream(call, stream);
        ConsumerConfig config = owner.ledConsumers().config(name);
        if (config != null) {
            EndUsers.checkExisting(call, "INFO", stream, name, config);
            BucketReaders.checkShown(call, stream, name, config);
        }
        ConsumerInfos.ofOne(call, SHOWN, owner, name, info -> Responder.ok(call, SHOWN, info));
    }

    public void status(ApiCall call, String streamName, String name) throws InvalidJsonException {
        Requests.ConsumerStatusPage page = Calls.optional(call, Requests.ConsumerStatusPage.class, true);
        int limit = page.limit() == null ? DEFAULT_PENDING_PAGE : page.limit();
        if (limit < 0 || limit > MOST_PENDING_PAGE) {
            throw badRequest("limit must be from 0 to " + MOST_PENDING_PAGE);
        }
        long after = cursor(page.after());
        StreamLeader stream = Calls.stream(call, streamName);
        ConsumerInfos.ofOne(call, ResponseTypes.CONSUMER_STATUS, stream, name, info -> {
            try {
                ConsumerStatus status = stream.ledConsumers()
                        .status(consumer(stream, name), info.path("num_pending").asLong(), after, limit);
                Responder.ok(call, ResponseTypes.CONSUMER_STATUS, JetStreamJson.tree(status));
            } catch (StorageException e) {
                Responder.failed(call, ResponseTypes.CONSUMER_STATUS, e);
            }
        });
    }

    private static long cursor(String after) {
        try {
            return after == null || after.isEmpty() ? 0 : Math.clamp(Long.parseLong(after), 0, Long.MAX_VALUE - 1);
        } catch (NumberFormatException e) {
            throw badRequest("after must be the next of the page before");
        }
    }

    static JsException badRequest(String cause) {
        ApiError error = JsError.BAD_REQUEST.of();
        return new JsException(new ApiError(error.code(), error.errCode(), error.description() + ": " + cause));
    }

    public void unpin(ApiCall call, String streamName, String name) throws InvalidJsonException {
        String group = JetStreamJson.readOne(call.body(), Requests.Unpin.class).group();
        if (group == null || group.isEmpty()) {
            throw new InvalidJsonException("consumer group not specified");
        }
        ConsumerConfigRules.checkGroupName(group);
        ConsumerLeader consumer = consumer(Calls.stream(call, streamName), name);
        if (!consumer.config().priorityGroups().contains(group)) {
            throw JsError.CONSUMER_INVALID_PRIORITY_GROUP.raise();
        }
        consumer.unpin(group);
        Responder.ok(call, "consumer_unpin_response", JetStreamJson.object());
    }

    public static ConsumerLeader consumer(StreamLeader stream, String name) {
        ConsumerLeader consumer = stream.consumer(name);
        if (consumer == null) {
            throw JsError.CONSUMER_NOT_FOUND.raise();
        }
        return consumer;
    }

    /** A pull request; without such a consumer nobody answers it, as if nobody listened. */
    public void next(ApiCall call, String stream, String name) throws InvalidJsonException {
        if (call.reply() == null) {
            return;
        }
        StreamLeader owner = call.account().stream(stream);
        ConsumerConfig config = owner == null ? null : owner.ledConsumers().config(name);
        if (config == null
                || owner.ledConsumers().isStandby(name)
                || !OwnConsumers.isOpenTo(config, Headers.value(call.headers(), OwnConsumers.HEADER))) {
            refusePull(call, "503", "Nats-Subject: " + Subjects.toUtf8(call.subject()) + "\r\n");
        } else if (config.deliverSubject().isEmpty() && Calls.levelTooHigh(call)) {
            refusePull(call, "412 Required Api Level", "");
        } else {
            pull(call, owner, stream, name, config);
        }
    }

    private static void pull(ApiCall call, StreamLeader owner, String stream, String name, ConsumerConfig config)
            throws InvalidJsonException {
        Resent resent = Resent.parse(Headers.value(call.headers(), Resent.HEADER));
        if (resent == Resent.ADDS && PullBody.parse(call.body()).idleHeartbeat() > 0) {
            // The client has heard nothing since its leader was lost, and the next heartbeat is a whole interval away.
            call.account().send(call.reply(), null, consumer(owner, name).idleHeartbeat(), Headers.NONE);
        }
        if (wouldBreakOrder(call, owner, name, config)) {
            timeOut(call);
        } else {
            Puller puller = Puller.of(call.headers());
            owner.ledConsumers().pull(call.askedName(stream), name, call.reply(), puller, resent, call.body());
        }
    }

    /**
     * Whether a resent pull would repeat or skip messages of an ordered consumer. The fetch of nats.go does not check for that, but
     * its next fetch begins behind the last message that it got.
     */
    private static boolean wouldBreakOrder(ApiCall call, StreamLeader stream, String name, ConsumerConfig config) {
        String received = Headers.value(call.headers(), Resent.RECEIVED_HEADER);
        return received != null
                && ConsumerRules.isOrderedReader(config)
                && !received.equals(Long.toString(consumer(stream, name).live().deliveredConsumer()));
    }

    private static void timeOut(ApiCall call) throws InvalidJsonException {
        PullRequest request = PullBody.parse(call.body());
        refusePull(call, "408 Request Timeout", PullBody.pendingHeaders(request.batch(), request.maxBytes()));
    }

    private static void refusePull(ApiCall call, String status, String lines) {
        call.account().send(call.reply(), null, Headers.status(status, lines), Headers.NONE);
    }
}
