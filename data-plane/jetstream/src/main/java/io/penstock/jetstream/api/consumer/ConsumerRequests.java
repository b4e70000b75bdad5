package io.penstock.jetstream.api.consumer;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayList;
import java.util.List;

/** Requests that look at consumers, and requests for messages. */
public final class ConsumerRequests {

    private final JetStreamOptions options;

    public ConsumerRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void names(ApiCall call, String stream) throws InvalidJsonException {
        Requests.Paged request = Calls.optional(call, Requests.Paged.class, options.strict());
        List<ConsumerLeader> all = new ArrayList<>(Calls.stream(call, stream).consumers());
        int from = Pages.from(request.offset(), all.size());
        ObjectNode fields = Pages.page(all.size(), from, Views.NAMES_PAGE);
        ArrayNode names = fields.putArray("consumers");
        Pages.slice(all, from, Views.NAMES_PAGE).forEach(c -> names.add(c.name()));
        Responder.ok(call, "consumer_names_response", fields);
    }

    public void list(ApiCall call, String stream) throws InvalidJsonException {
        Requests.Paged request = Calls.optional(call, Requests.Paged.class, options.strict());
        StreamLeader owner = Calls.stream(call, stream);
        List<ConsumerLeader> all = new ArrayList<>(owner.consumers());
        int from = Pages.from(request.offset(), all.size());
        ObjectNode fields = Pages.page(all.size(), from, Views.LIST_PAGE);
        ArrayNode list = fields.putArray("consumers");
        Pages.slice(all, from, Views.LIST_PAGE)
                .forEach(c -> list.add(JetStreamJson.tree(Views.consumer(owner, c, false))));
        Responder.ok(call, "consumer_list_response", fields);
    }

    public void info(ApiCall call, String stream, String name) {
        Calls.expectEmpty(call);
        StreamLeader owner = Calls.stream(call, stream);
        Responder.ok(
                call, "consumer_info_response", JetStreamJson.tree(Views.consumer(owner, consumer(owner, name), true)));
    }

    public static ConsumerLeader consumer(StreamLeader stream, String name) {
        ConsumerLeader consumer = stream.consumer(name);
        if (consumer == null) {
            throw JsError.CONSUMER_NOT_FOUND.raise();
        }
        return consumer;
    }

    /** A pull request; without such a consumer nobody answers it, as if nobody listened. */
    public void next(ApiCall call, String stream, String name) {
        if (call.reply() == null) {
            return;
        }
        StreamLeader owner = call.account().stream(stream);
        ConsumerLeader consumer = owner == null ? null : owner.consumer(name);
        if (consumer == null) {
            status(call, "503", "Nats-Subject: " + Subjects.toUtf8(call.subject()) + "\r\n");
        } else if (consumer.config().deliverSubject().isEmpty() && Calls.levelTooHigh(call)) {
            status(call, "412 Required Api Level", "");
        } else {
            consumer.pull(call.reply(), call.body());
        }
    }

    private static void status(ApiCall call, String status, String lines) {
        call.account().send(call.reply(), null, Headers.status(status, lines), Headers.NONE);
    }
}
