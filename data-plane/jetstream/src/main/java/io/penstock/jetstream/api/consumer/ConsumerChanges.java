package io.penstock.jetstream.api.consumer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.storage.StreamStore;
import java.time.Instant;
import java.util.List;

/** Requests that pause, reset and delete consumers. */
public final class ConsumerChanges {
    private static final String RESET = "consumer_reset_response";
    private static final int MAX_UNFINISHED = 10_000;

    private final JetStreamOptions options;

    public ConsumerChanges(JetStreamOptions options) {
        this.options = options;
    }

    public void delete(ApiCall call, String streamName, String name) {
        Calls.expectEmpty(call);
        StreamLeader stream = Calls.stream(call, streamName);
        stream.ledConsumers().forgetCopy(name, one -> checkDelete(call, streamName, one.name(), one.config()));
        ConsumerConfig config = ConsumerRequests.consumer(stream, name).config();
        checkDelete(call, streamName, name, config);
        new ConsumerDeletion(call, stream, name, config).start();
    }

    private static void checkDelete(ApiCall call, String stream, String name, ConsumerConfig config) {
        EndUsers.checkExisting(call, "DELETE", stream, name, config);
        BucketReaders.checkExisting(call, stream, name, config);
    }

    public void pause(ApiCall call, String streamName, String name) throws InvalidJsonException {
        Requests.Pause request = Calls.optional(call, Requests.Pause.class, options.strict());
        StreamLeader stream = Calls.stream(call, streamName);
        ConsumerConfig config = ConsumerRequests.consumer(stream, name).config();
        Instant until = request.pauseUntil() == null ? GoTime.ZERO : request.pauseUntil();
        long now = call.account().host().loop().now();
        long nanos = until.equals(GoTime.ZERO) ? 0 : Math.max(0, GoTime.nanos(until));
        byte[] body = new ByteWriter(48).text(name).varint(nanos).toBytes();
        Waiter waiter = Calls.waiter(call, result -> {
            if (result instanceof ApplyResult.Refused refused) {
                Responder.refused(call, "consumer_pause_response", refused);
                return;
            }
            boolean paused = nanos > now;
            ObjectNode fields = JetStreamJson.object().put("paused", paused).put("pause_until", GoTime.format(until));
            if (paused) {
                fields.put("pause_remaining", nanos - now);
            }
            Responder.ok(call, "consumer_pause_response", fields);
            call.account().advisories().paused(streamName, name, paused, GoTime.format(until));
        });
        waiter = AuditEvents.withConsumerEvent(call, "update", streamName, config, waiter);
        stream.group().propose(RecordType.CONSUMER_PAUSE, stream.id(), body, waiter);
    }

    public void reset(ApiCall call, String streamName, String name) throws InvalidJsonException {
        Requests.Reset request = call.body().length == 0
                ? new Requests.Reset(0, null)
                : JetStreamJson.readOne(call.body(), Requests.Reset.class);
        StreamLeader stream = Calls.stream(call, streamName);
        ConsumerLeader consumer = ConsumerRequests.consumer(stream, name);
        checkUnfinished(stream, consumer.live().filter(), request);
        // The deliver policy binds clients, as in nats-server. The control plane may move any consumer anywhere.
        if (request.seq() > 0 && !call.management()) {
            checkReset(
                    stream,
                    consumer.config(),
                    request.unfinished().isEmpty()
                            ? request.seq()
                            : request.unfinished().getFirst());
        }
        ConsumerConfig config = consumer.config();
        if (SourcingConsumers.isFromCopy(call) && config.ackPolicy() != AckPolicy.FLOW_CONTROL) {
            // Any consumer can be named in a source. The copy reads the ack policy from this answer and gives up.
            ConsumerInfos.ofOne(call, RESET, stream, name, info -> Responder.ok(call, RESET, info));
            return;
        }
        SourcingConsumers.skipMirrored(call, stream);
        Waiter waiter = Calls.waiter(call, result -> {
            if (!(result instanceof ApplyResult.Count sequence)) {
                Responder.error(call, RESET, JsError.CONSUMER_NOT_FOUND.of());
                return;
            }
            ConsumerInfos.ofOne(call, RESET, stream, name, info -> {
                byte[] headers = SourcingConsumers.asksForIdentity(call)
                        ? SourcingConsumers.identity(call, stream)
                        : Headers.NONE;
                Responder.ok(call, RESET, headers, info.put("reset_seq", sequence.value()));
            });
        });
        waiter = AuditEvents.withConsumerEvent(call, "update", streamName, config, waiter);
        proposeReset(stream, consumer, request.seq(), request.unfinished(), waiter);
    }

    /**
     * @param sequence 0 for the one behind the ack floor
     * @param unfinished earlier sequences to deliver first
     */
    static void proposeReset(
            StreamLeader stream, ConsumerLeader consumer, long sequence, List<Long> unfinished, Waiter waiter) {
        // The floor clients see is the leader's, which may be ahead of the log.
        long target = sequence > 0 ? sequence : consumer.live().ackFloorStream() + 1;
        // Acknowledgements that come after the reset in the log would be ignored, and a work queue would keep their
        // messages.
        consumer.logProgress();
        ByteWriter body = new ByteWriter(24).varint(consumer.live().id()).varint(target);
        unfinished.forEach(body::varint);
        DeferredCleanup.propose(stream.group(), stream.machine(), RecordType.CONSUMER_RESET, body.toBytes(), waiter);
    }

    /** The consumer delivers these messages without asking its filter, so that is checked here. */
    private static void checkUnfinished(StreamLeader stream, SubjectFilter filter, Requests.Reset request) {
        if (request.unfinished().isEmpty()) {
            return;
        }
        if (!stream.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            throw JsError.CONSUMER_INVALID_RESET.raise("unfinished needs release 0.7.0 on all nodes");
        }
        StreamStore store = stream.machine().store();
        if (request.unfinished().size() > MAX_UNFINISHED
                || request.seq() > store.state().lastSequence() + 1) {
            throw JsError.CONSUMER_INVALID_RESET.raise(
                    "unfinished takes at most " + MAX_UNFINISHED + " sequences, and a seq up to the stream's next");
        }
        long before = 0;
        for (Long sequence : request.unfinished()) {
            if (sequence == null || sequence <= before || sequence >= request.seq()) {
                throw JsError.CONSUMER_INVALID_RESET.raise("unfinished must be rising sequences below seq");
            }
            if (store.nextSequence(filter, sequence, sequence)
                    != store.nextSequence(SubjectFilter.ALL, sequence, sequence)) {
                throw JsError.CONSUMER_INVALID_RESET.raise(
                        "unfinished message " + sequence + " does not match the filter");
            }
            before = sequence;
        }
        ApiError noMemory = stream.account()
                .stateRefusal(
                        stream.machine(),
                        SequenceBitmap.memoryBytesOf(request.unfinished().size(), request.seq()));
        if (noMemory != null) {
            throw new JsException(noMemory);
        }
    }

    private static void checkReset(StreamLeader stream, ConsumerConfig config, long sequence) {
        switch (config.deliverPolicy()) {
            case ALL -> {}
            case BY_START_SEQUENCE -> {
                if (sequence < config.optStartSeq()) {
                    throw JsError.CONSUMER_INVALID_RESET.raise("below start seq");
                }
            }
            case BY_START_TIME -> {
                if (sequence < stream.machine().store().sequenceAt(GoTime.nanos(config.optStartTime()))) {
                    throw JsError.CONSUMER_INVALID_RESET.raise("below start time");
                }
            }
            case LAST, NEW, LAST_PER_SUBJECT -> throw JsError.CONSUMER_INVALID_RESET.raise("not allowed");
        }
    }
}
