package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.AuditOutbox;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Publishes what clients create, change and delete on {@code $SYS.ACCOUNT.<account>.JS.AUDIT} in the system account, for
 * the control plane's audit log. The log that carries a change also carries its event. For any other request, the node
 * that answers publishes one, before the answer. Called on the loop.
 */
public final class AuditEvents {
    private static final String STREAM_DELETE = "stream.delete";
    private static final String STREAM_RESTORE = "stream.restore";

    /** Longer texts are cut, so that a client cannot choose the size of an event. */
    private static final int MAX_TEXT_CHARS = 255;

    /** Actions by the subject of their request, up to the name of the stream. */
    private static final Map<String, String> STREAM_ACTIONS = Map.of(
            "$JS.API.STREAM.CREATE.", "stream.create",
            "$JS.API.STREAM.UPDATE.", "stream.update",
            "$JS.API.STREAM.DELETE.", STREAM_DELETE,
            "$JS.API.STREAM.PURGE.", "stream.purge",
            "$JS.API.STREAM.MSG.DELETE.", "stream.message_delete");

    /** Takes the event of a change that is already made, in a record of its own. */
    public interface Log {
        /** @param logged told whether the log has surely applied the event */
        void offer(AuditEvent event, Consumer<Boolean> logged);
    }

    private AuditEvents() {}

    /**
     * A request is about to be answered; publishes an event if it was one to change a stream.
     *
     * @param error why it was refused, or null
     */
    public static void answered(ApiCall call, ApiError error) {
        String action = streamAction(call);
        if (action != null) {
            publish(call, action, streamOf(call), null, error);
        }
    }

    /** Sends an answer. That of a client's change waits until a kill of this node would not lose its event. */
    static void sendAnswer(ApiCall call, byte[] headers, byte[] answer) {
        HostedAccount account = call.account();
        String reply = call.reply();
        if (call.isPart() || call.management() || ApiSubjects.onlyReads(call.subject())) {
            account.send(reply, null, headers, answer);
        } else {
            account.context()
                    .shared()
                    .audit()
                    .afterSaving(
                            account.host().loop(), answer.length, () -> account.send(reply, null, headers, answer));
        }
    }

    /** Null unless the request is one to change a stream. */
    private static String streamAction(ApiCall call) {
        for (Map.Entry<String, String> action : STREAM_ACTIONS.entrySet()) {
            if (call.subject().startsWith(action.getKey())) {
                return action.getValue();
            }
        }
        return null;
    }

    private static String streamOf(ApiCall call) {
        return Subjects.toUtf8(ApiSubjects.stream(call.subject()));
    }

    /** Adds the event of a request to change a stream to its record. Answer a success without an event. */
    public static Waiter withStreamEvent(ApiCall call, Waiter waiter) {
        String action = call.isPart() ? null : streamAction(call);
        return action == null ? waiter : with(call, action, streamOf(call), null, waiter);
    }

    /**
     * Adds the event of a consumer's change to its record. Ephemeral consumers are left out: every watcher of a bucket makes
     * one.
     *
     * @param verb create, update or delete
     */
    public static Waiter withConsumerEvent(
            ApiCall call, String verb, String stream, ConsumerConfig config, Waiter waiter) {
        return config.durableName().isEmpty()
                ? waiter
                : with(call, "consumer." + verb, stream, config.durableName(), waiter);
    }

    private static Waiter with(ApiCall call, String action, String stream, String consumer, Waiter waiter) {
        byte[] json = event(call, action, stream, consumer, null);
        if (json == null) {
            return waiter;
        }
        AccountContext account = call.account().context();
        return new AuditedWaiter(account, new AuditEvent(account.name(), kind(action, null), json), waiter);
    }

    /** The event of a creation or update that the metadata has applied, or null. Every node gives it the same id. */
    public static AuditEvent ofAssignment(HostedAccount account, StreamAssignment assignment) {
        ApiCall call = ApiCall.of(account, assignment.request());
        String action = streamAction(call);
        ObjectNode event = action == null ? null : tree(call, action, streamOf(call), null, null);
        if (event == null) {
            return null;
        }
        String key = assignment.version() + " " + assignment.created() + " " + account.name() + " " + streamOf(call);
        long seed = UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
        event.put("id", Advisories.id(new Random(seed)));
        return new AuditEvent(account.name(), AuditEvent.Kind.OTHER, JetStreamJson.write(event));
    }

    /** The event of a stream's deletion that is yet to be logged, or null if the request gives none. */
    public static byte[] ofDeletion(ApiCall call, String stream) {
        return call.isPart() ? null : event(call, STREAM_DELETE, stream, null, null);
    }

    /** A restore has failed. */
    public static void notRestored(ApiCall call, String stream, ApiError error) {
        publish(call, STREAM_RESTORE, stream, null, error);
    }

    /** A restore has made its stream. */
    public static void restored(ApiCall call, String stream, Log log, Runnable answer) {
        logAfterwards(call, event(call, STREAM_RESTORE, stream, null, null), log, answer);
    }

    /** A consumer's redrive has begun or was cancelled. */
    public static void redriven(ApiCall call, String stream, ConsumerConfig config, Log log, Runnable answer) {
        String name = config.durableName();
        logAfterwards(call, name.isEmpty() ? null : event(call, "consumer.update", stream, name, null), log, answer);
    }

    /** Runs {@code answer} once the event, if there is one, is in the log or else published by this node. */
    private static void logAfterwards(ApiCall call, byte[] json, Log log, Runnable answer) {
        if (json == null) {
            answer.run();
            return;
        }
        AccountContext account = call.account().context();
        AuditEvent event = new AuditEvent(account.name(), AuditEvent.Kind.OTHER, json);
        log.offer(event, logged -> {
            if (!logged) {
                account.shared().audit().publish(account, event);
            }
            answer.run();
        });
    }

    private static void publish(ApiCall call, String action, String stream, String consumer, ApiError error) {
        byte[] event = event(call, action, stream, consumer, error);
        if (event != null) {
            AccountContext account = call.account().context();
            account.shared().audit().publish(account, new AuditEvent(account.name(), kind(action, error), event));
        }
    }

    private static AuditEvent.Kind kind(String action, ApiError error) {
        if (error != null || !(action.endsWith("delete") || action.endsWith("purge"))) {
            return AuditEvent.Kind.OTHER;
        }
        return action.equals(STREAM_DELETE) ? AuditEvent.Kind.STREAM_DELETION : AuditEvent.Kind.OTHER_REMOVAL;
    }

    private static byte[] event(ApiCall call, String action, String stream, String consumer, ApiError error) {
        ObjectNode event = tree(call, action, stream, consumer, error);
        return event == null ? null : JetStreamJson.write(event);
    }

    private static ObjectNode tree(ApiCall call, String action, String stream, String consumer, ApiError error) {
        // While there is no leader every node refuses the request, which would give one event per node.
        boolean unavailable = error != null && error.equals(JsError.CLUSTER_NOT_AVAIL.of());
        if (unavailable || call.management() || MqttStreams.isMqtt(stream)) {
            return null;
        }
        ObjectNode event = AuditOutbox.event(call.account().context(), action).put("stream", cut(stream));
        if (consumer != null) {
            event.put("consumer", consumer);
        }
        ObjectNode sender = event.putObject("client");
        MessageOrigin origin = call.origin();
        if (origin != null) {
            sender.put("user", cut(origin.user())).put("name_tag", cut(origin.nameTag()));
            sender.put("host", cut(origin.host())).put("name", cut(origin.name()));
            if (!cut(origin.issuerKey()).isEmpty()) {
                sender.put("issuer_key", origin.issuerKey());
            }
        }
        if (error != null) {
            event.set("error", JetStreamJson.tree(error).put("description", cut(error.description())));
        }
        return event;
    }

    private static String cut(String text) {
        if (text == null || text.length() <= MAX_TEXT_CHARS) {
            return text == null ? "" : text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(MAX_TEXT_CHARS - 1));
        return text.substring(0, splitsPair ? MAX_TEXT_CHARS - 1 : MAX_TEXT_CHARS);
    }
}
