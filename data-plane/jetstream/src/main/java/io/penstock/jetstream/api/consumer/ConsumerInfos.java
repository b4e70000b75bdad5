package io.penstock.jetstream.api.consumer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.ConsumerViews;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Collects the information of some consumers for one answer. Counting their undelivered messages may take several turns.
 * Consumers that are deleted meanwhile are left out.
 */
final class ConsumerInfos {
    /** What writing one consumer's information counts for in an {@link Allowance}. */
    private static final int INFO_UNITS = 16;

    private static final int INFO_BYTES_PER_UNIT = 128;

    private final ApiCall call;
    private final String type;
    private final StreamLeader stream;
    private final ArrayDeque<String> names;
    private final boolean versions;
    private final Consumer<List<ObjectNode>> done;
    private final List<ObjectNode> infos = new ArrayList<>();

    private ConsumerInfos(
            ApiCall call,
            String type,
            StreamLeader stream,
            List<String> names,
            boolean versions,
            Consumer<List<ObjectNode>> done) {
        this.call = call;
        this.type = type;
        this.stream = stream;
        this.names = new ArrayDeque<>(names);
        this.versions = versions;
        this.done = done;
    }

    /** @param type of the answer, for an error */
    static void ofAll(
            ApiCall call, String type, StreamLeader stream, List<String> names, Consumer<List<ObjectNode>> done) {
        new ConsumerInfos(call, type, stream, names, false, done).start();
    }

    /** The same for one consumer; answers with an error when it is gone. */
    static void ofOne(ApiCall call, String type, StreamLeader stream, String name, Consumer<ObjectNode> done) {
        Consumer<List<ObjectNode>> one = infos -> {
            if (infos.isEmpty()) {
                Responder.error(call, type, JsError.CONSUMER_NOT_FOUND.of());
            } else {
                done.accept(infos.getFirst());
            }
        };
        new ConsumerInfos(call, type, stream, List.of(name), true, one).start();
    }

    private void start() {
        if (step(Allowance.ofRequest(), stream.ledConsumers()::countedAtOnce)) {
            stream.account().inSlices(this::laterStep);
        }
    }

    private boolean laterStep() {
        return Calls.stillLed(call, type, stream) && step(Allowance.ofTurn(), stream.ledConsumers()::counted);
    }

    /** Answers whether another step is needed. */
    private boolean step(Allowance allowance, BiFunction<String, Allowance, ConsumerLeader> counter) {
        try {
            for (; !names.isEmpty(); names.remove()) {
                if (!allowance.remains() || !add(names.element(), allowance, counter)) {
                    return true;
                }
            }
        } catch (StorageException e) {
            Responder.failed(call, type, e);
            return false;
        }
        done.accept(infos);
        return false;
    }

    private boolean add(String name, Allowance allowance, BiFunction<String, Allowance, ConsumerLeader> counter) {
        if (stream.machine().consumer(name) == null) {
            return true;
        }
        ConsumerLeader consumer = counter.apply(name, allowance);
        if (consumer != null) {
            ObjectNode info = JetStreamJson.tree(ConsumerViews.consumer(stream, consumer, versions));
            info.put("stream_name", call.askedName(stream.name()));
            infos.add(stream.ledConsumers().isStandby(name) ? info.put("standby", true) : info);
            allowance.spend(INFO_UNITS + Pages.bytes(consumer.live().config()) / INFO_BYTES_PER_UNIT);
        }
        return consumer != null;
    }
}
