package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.aside.KeptItem;
import io.penstock.jetstream.aside.KeptRegistry;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * The system account's requests under {@code $JS.API.META.STORE}, and what {@code ACCOUNT.PURGE} means for kept items.
 * Every node hears them, and none needs the metadata.
 */
public final class StoreRequests {
    private static final String PREFIX = "$JS.API.META.STORE.";
    private static final String PURGE = "$JS.API.ACCOUNT.PURGE.";
    private static final int MAX_LISTED = 1000;

    /** Keeps a reply below the default {@code max_payload}. */
    private static final int MAX_LISTED_BYTES = 900 << 10;

    private enum Action {
        LIST,
        RESTORE,
        DISCARD
    }

    /**
     * @param cluster if set, other regions ignore the request
     * @param node if set, other nodes ignore the request
     * @param name of the restored stream; empty for its own
     */
    private record Body(
            @JsonProperty("cluster") String cluster,
            @JsonProperty("node") String node,
            @JsonProperty("id") String id,
            @JsonProperty("name") String name) {
        Body {
            cluster = clean(cluster);
            node = clean(node);
            id = clean(id);
            name = clean(name);
        }

        private static String clean(String text) {
            return text == null ? "" : text.strip();
        }
    }

    private final GroupHosts hosts;
    private final InternalClient system;
    private final String server;
    private final String cluster;

    private StoreRequests(GroupHosts hosts, InternalClient system) {
        JetStreamOptions options = hosts.control().options();
        this.hosts = hosts;
        this.system = system;
        this.server = options.serverName();
        this.cluster = options.clusterName().isEmpty() ? options.region() : options.clusterName();
    }

    /** Answers requests until the subscription is closed. Any thread. */
    public static InternalSubscription serve(GroupHosts hosts, InternalClient system) {
        StoreRequests requests = new StoreRequests(hosts, system);
        List<InternalSubscription> actions =
                List.of(Action.values()).stream().map(requests::subscribe).toList();
        InternalSubscription purges = system.subscribe(PURGE + "*", message -> {
            String account = Subjects.toUtf8(message.subject().substring(PURGE.length()));
            hosts.control().execute(() -> hosts.kept().purge(account));
        });
        return () -> {
            actions.forEach(InternalSubscription::close);
            purges.close();
        };
    }

    private InternalSubscription subscribe(Action action) {
        return system.subscribe(
                PREFIX + action,
                Messages.onLoop(hosts.control()::execute, (_, reply, body) -> handle(action, body, reply)));
    }

    private void handle(Action action, byte[] json, String reply) {
        assert OnLoop.check(hosts.control().loop());
        ObjectNode answer = JetStreamJson.object()
                .put("type", "io.nats.jetstream.api.v1.meta_store_" + lowerCase(action) + "_response")
                .put("server", server);
        Body body;
        try {
            body = json.length == 0 ? new Body("", "", "", "") : JetStreamJson.read(json, Body.class, true);
        } catch (InvalidJsonException e) {
            refuse(reply, answer, JsError.INVALID_JSON.of(e.getMessage()));
            return;
        }
        if (!matches(body.cluster(), cluster) || !matches(body.node(), server)) {
            return;
        }
        if (action == Action.LIST) {
            send(reply, list(answer));
        } else if (body.node().isEmpty() || body.id().isEmpty()) {
            refuse(reply, answer, JsError.STREAM_GENERAL_ERROR.of("\"node\" and \"id\" are required"));
        } else if (action == Action.RESTORE) {
            answerWhenDone(hosts.kept().restore(body.id(), body.name()), reply, answer);
        } else {
            answerWhenDone(hosts.kept().discard(body.id()), reply, answer);
        }
    }

    private static boolean matches(String asked, String own) {
        return asked.isEmpty() || asked.equals(own);
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private ObjectNode list(ObjectNode answer) {
        List<KeptItem> all = hosts.kept().list();
        ArrayNode items =
                answer.put("cluster", cluster).put("total", all.size()).putArray("items");
        long bytes = 0;
        for (KeptItem item : all.subList(0, Math.min(all.size(), MAX_LISTED))) {
            ObjectNode shown = JetStreamJson.object()
                    .put("id", item.id())
                    .put("kind", lowerCase(item.kind()))
                    .put("account", item.account())
                    .put("stream", item.stream())
                    .put("reason", item.reason())
                    .put("messages", item.messages())
                    .put("bytes", item.bytes())
                    .put("path", item.path())
                    .put("urgent", item.urgent())
                    .put("restorable", KeptRegistry.restorable(item));
            bytes += JetStreamJson.write(shown).length;
            if (bytes > MAX_LISTED_BYTES) {
                break;
            }
            items.add(shown);
        }
        return answer;
    }

    private void answerWhenDone(CompletionStage<Void> change, String reply, ObjectNode answer) {
        var _ = change.whenComplete((done, failure) -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            switch (cause) {
                case null -> send(reply, answer.put("success", true));
                case JsException refusal -> refuse(reply, answer, refusal.error());
                default -> refuse(reply, answer, JsError.STREAM_GENERAL_ERROR.of(String.valueOf(cause.getMessage())));
            }
        });
    }

    private void refuse(String reply, ObjectNode answer, ApiError error) {
        send(reply, answer.set("error", JetStreamJson.tree(error)));
    }

    private void send(String reply, ObjectNode answer) {
        if (reply != null) {
            hosts.control().execute(() -> {
                system.publish(reply, null, Headers.NONE, JetStreamJson.write(answer));
                system.flush();
            });
        }
    }
}
