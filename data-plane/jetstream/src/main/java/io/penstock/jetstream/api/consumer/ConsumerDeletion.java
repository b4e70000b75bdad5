package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.deadletter.DeadLetterWork;
import io.penstock.jetstream.group.DeferredCleanup;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;

/**
 * Deletes one consumer once the dead-letter stream has its waiting dead letters and its redriven messages. If that stream does
 * not take them in time, the consumer stays if it has the only copy of any. Owned by the loop.
 */
final class ConsumerDeletion {
    private static final String TYPE = "consumer_delete_response";
    private static final long CHECK_NANOS = 10_000_000L;

    /** The answer must come before the client gives up. */
    private static final long MAX_WAIT_NANOS = 3_000_000_000L;

    private final ApiCall call;
    private final StreamLeader stream;
    private final String name;
    private final ConsumerConfig config;
    private final long deadline;

    ConsumerDeletion(ApiCall call, StreamLeader stream, String name, ConsumerConfig config) {
        this.call = call;
        this.stream = stream;
        this.name = name;
        this.config = config;
        this.deadline = stream.group().loop().steady() + MAX_WAIT_NANOS;
    }

    void start() {
        ConsumerLeader consumer = ConsumerRequests.consumer(stream, name);
        // The origin of a standby's copy has the same messages.
        if (!consumer.live().hasDeadLetterWork()
                || ConsumerCopy.waits(stream.machine().config(), consumer.live())) {
            propose(consumer);
            return;
        }
        ConsumerLeader leader = stream.ledConsumers().activated(name);
        if (leader == null) {
            String cause = stream.ledConsumers().isStandby(name) ? "its stream is superseded" : "its stream is moving";
            finish(consumer, cause);
        } else if (leader.isClosing()) {
            refuse("consumer " + name + " is being deleted");
        } else if (leader.deadLetters().missingTarget() != null) {
            finish(leader, leader.deadLetters().missingTarget());
        } else {
            leader.setClosing(true);
            check(leader);
        }
    }

    private void check(ConsumerLeader leader) {
        if (!Calls.stillLed(call, TYPE, stream)) {
            leader.setClosing(false);
            return;
        }
        if (!leader.equals(stream.ledConsumers().activated(name))) {
            leader.setClosing(false);
            JsError error = stream.consumer(name) == null ? JsError.CONSUMER_NOT_FOUND : JsError.CLUSTER_NOT_AVAIL;
            Responder.error(call, TYPE, error.of());
            return;
        }
        DeadLetterWork work = leader.deadLetters();
        if (leader.live().hasDeadLetterWork() && stream.group().loop().steady() < deadline) {
            leader.returnRedriven();
            stream.group().loop().schedule(CHECK_NANOS, () -> check(leader));
            return;
        }
        String error = work.letterStatus() == null ? null : work.letterStatus().error();
        finish(leader, error == null ? "they are still being stored" : error);
    }

    private void finish(ConsumerLeader consumer, String cause) {
        int jobs = consumer.deadLetters().onlyCopies();
        if (jobs == 0) {
            propose(consumer);
            return;
        }
        consumer.setClosing(false);
        refuse("consumer " + name + " has the only copy of " + jobs + (jobs == 1 ? " message" : " messages")
                + " for its dead-letter stream: " + cause + "; delete it once that stream has them");
    }

    private void refuse(String description) {
        Responder.error(call, TYPE, new ApiError(409, JsError.BAD_REQUEST.code(), description));
    }

    private void propose(ConsumerLeader consumer) {
        // The log ignores progress behind the deletion, and a work queue would keep the jobs that are dead letters by
        // now.
        consumer.logProgress();
        byte[] body = new ByteWriter(32).text(name).toBytes();
        Waiter waiter = Calls.waiter(call, result -> {
            if (result == ApplyResult.Status.DONE) {
                Responder.success(call, TYPE);
                call.account().advisories().consumer("DELETED", stream.name(), name, "delete");
            } else {
                Responder.error(call, TYPE, JsError.CONSUMER_NOT_FOUND.of());
            }
        });
        waiter = AuditEvents.withConsumerEvent(call, "delete", stream.name(), config, waiter);
        DeferredCleanup.propose(stream.group(), stream.machine(), RecordType.CONSUMER_DELETE, body, waiter);
        if (consumer.isClosing()) {
            // The log may refuse the record.
            stream.group().afterPending(call.account().name(), () -> consumer.setClosing(false));
        }
    }
}
