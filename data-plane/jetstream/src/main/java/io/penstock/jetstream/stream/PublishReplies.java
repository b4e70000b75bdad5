package io.penstock.jetstream.stream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.AnswerBatch.Outcome;
import io.penstock.broker.internal.PublishFailure;
import io.penstock.broker.routing.RepublishReply;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.state.BatchResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.stream.mqtt.UnheardRefusals;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.concurrent.atomic.AtomicLong;

/** Tells a stream's publishers what became of their messages. Owned by the loop. */
final class PublishReplies {
    private static final byte[] TOO_MANY = Headers.status("429 Too Many Requests", "");

    private final AccountContext account;
    private final StreamMachine machine;
    private final String domain;
    private volatile PubAcks pubAcks;
    private final UnheardRefusals mqttRefusals;
    private final Runnable recordLatency = this::recordLatency;

    /** Publishes that were answered in this turn, and when the oldest of them arrived. */
    private int answered;

    private long oldestArrival;

    /** Any thread. */
    private final AtomicLong refusedWithoutReply = new AtomicLong();

    PublishReplies(AccountContext account, StreamMachine machine, String domain) {
        this.account = account;
        this.machine = machine;
        this.domain = domain;
        this.pubAcks = new PubAcks(Failover.firstName(machine.config()), domain);
        this.mqttRefusals = new UnheardRefusals(account);
    }

    /** Any thread. */
    UnheardRefusals mqttRefusals() {
        return mqttRefusals;
    }

    void reconfigured() {
        pubAcks = new PubAcks(Failover.firstName(machine.config()), domain);
    }

    private void send(String reply, byte[] headers, byte[] payload) {
        if (wanted(reply)) {
            account.send(reply, null, headers, payload);
        }
    }

    private void answer(PublishCommand command, Outcome outcome, byte[] headers, byte[] payload) {
        if (command.numbered() == null) {
            send(command.reply(), headers, payload);
        } else if (wanted(command.reply())) {
            command.numbered().answer(outcome, headers, payload);
        } else {
            command.numbered().answer(Outcome.DONE);
        }
    }

    /** Whether the publisher gets an answer. */
    boolean wanted(String reply) {
        return reply != null && (!machine.config().noAck() || RepublishReply.matches(reply));
    }

    void published(PublishCommand command, PublishResult result) {
        timed(command.arrival(), 1);
        if (result.error != null) {
            sendRefusal(command, Headers.NONE, result.error);
        } else if (wanted(command.reply()) || command.numbered() != null) {
            answer(
                    command,
                    Outcome.STORED,
                    Headers.NONE,
                    result.total == null
                            ? pubAcks.accepted(result.sequence, result.duplicate)
                            : pubAcks.counted(result.sequence, result.total));
        }
    }

    /** Counts publishes that have their outcome. All of one turn are recorded with the latency of the first. */
    void timed(long arrival, int count) {
        if (answered == 0) {
            oldestArrival = arrival;
            account.loopContext().defer(recordLatency);
        }
        answered += count;
    }

    private void recordLatency() {
        LoopContext loop = account.loopContext();
        loop.options().latencies().publish().record(loop.loop().steady() - oldestArrival, answered);
        answered = 0;
    }

    /** An atomic batch was applied. */
    void committed(BatchCommit batch, BatchResult result) {
        timed(batch.arrival(), 1);
        if (result.error() != null) {
            refuse(batch.reply(), result.error());
            return;
        }
        send(batch.reply(), Headers.NONE, pubAcks.committed(result.sequence(), false, batch.id(), batch.count()));
    }

    void refuse(String reply, ApiError error) {
        if (wanted(reply)) {
            send(reply, Headers.NONE, pubAcks.refused(error));
        } else {
            refusedUnheard();
        }
    }

    void overloaded(String reply) {
        if (wanted(reply)) {
            send(reply, TOO_MANY, pubAcks.refused(JsError.STREAM_TOO_MANY_REQUESTS.of()));
        } else {
            refusedUnheard();
        }
    }

    /** Refuses a publish that did not get into the log. */
    void refuse(PublishCommand command, ApiError error) {
        refuseUnlessSeen(command, Headers.NONE, error);
    }

    void overloaded(PublishCommand command) {
        refuseUnlessSeen(command, TOO_MANY, JsError.STREAM_TOO_MANY_REQUESTS.of());
    }

    /** An earlier transmission of a resent publish may be stored, or on its way into the log. */
    private void refuseUnlessSeen(PublishCommand command, byte[] headers, ApiError error) {
        if (command.numbered() == null || !command.numbered().id().repeated()) {
            sendRefusal(command, headers, error);
        } else if (command.seen() instanceof RecentPublishes.Outcome first) {
            published(command, PublishResult.repeating(first));
        } else if (command.seen() == RecentPublishes.Unrecorded.FORGOTTEN) {
            withoutOutcome(command);
        } else if (command.numbered().mayHavePendingCopy() || !command.stream().owned()) {
            command.numbered().answer(Outcome.NOT_TAKEN);
        } else {
            sendRefusal(command, headers, error);
        }
    }

    private void sendRefusal(PublishCommand command, byte[] headers, ApiError error) {
        command.stream().uploads().refused(command, error);
        if (RepublishReply.matches(command.reply()) && !RepublishedMessage.isRepeatedAfter(error)) {
            refusedUnheard();
        }
        if (wanted(command.reply())) {
            answer(command, Outcome.REFUSED, headers, pubAcks.refused(error));
        } else {
            refusedUnheard();
            answer(command, Outcome.REFUSED, Headers.NONE, Headers.NONE);
        }
    }

    /** Ends a resent publish that is too late to be stored. It is refused only if it surely was not stored. */
    void withoutOutcome(PublishCommand command) {
        if (command.seen() == RecentPublishes.Unrecorded.OVERTAKEN) {
            answer(command, Outcome.REFUSED, Headers.NONE, PublishFailure.NOT_TAKEN.payload());
        } else {
            command.numbered().answer(Outcome.DONE);
        }
    }

    void notTaken(PublishCommand command) {
        if (command.numbered() == null) {
            notTaken(command.reply());
        } else {
            command.numbered().answer(Outcome.NOT_TAKEN);
        }
    }

    /** Counts a refusal that its publisher does not hear of. Any thread. */
    void refusedUnheard() {
        refusedWithoutReply.incrementAndGet();
    }

    long refusedWithoutReply() {
        return refusedWithoutReply.get();
    }

    void notTaken(String reply) {
        send(reply, Headers.NONE, PublishFailure.NOT_TAKEN.payload());
    }

    // --- fast batches -----------------------------------------------------------------------------------------

    /** The batch is stored up to {@code sequence}; the next acknowledgement comes {@code messages} later. */
    void flowAck(String reply, long sequence, int messages) {
        flow(reply, event("ack").put("seq", sequence).put("msgs", messages));
    }

    void flowGap(String reply, long expected, long sequence) {
        flow(reply, event("gap").put("last_seq", expected).put("seq", sequence));
    }

    void flowError(String reply, long sequence, ApiError error) {
        flow(reply, event("err").put("seq", sequence).set("error", JetStreamJson.tree(error)));
    }

    /** @param id as bytes of the wire */
    void batchEnded(String reply, long streamSequence, boolean duplicate, String id, long count) {
        send(reply, Headers.NONE, pubAcks.committed(streamSequence, duplicate, Subjects.toUtf8(id), count));
    }

    private static ObjectNode event(String type) {
        return JetStreamJson.object().put("type", type);
    }

    private void flow(String reply, ObjectNode event) {
        send(reply, Headers.NONE, JetStreamJson.write(event));
    }
}
