package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.consumer.ProducerSequence;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.schedule.TimeZones;
import java.util.function.Consumer;

/**
 * Takes what is published to one stream through its stages: ingest bound, duplicates of a move, pooled quota, batches,
 * limits, and then the {@link StreamWriter}. Owned by the loop, but for {@link #receive}.
 */
final class PublishPipeline {

    private final StreamWriter writer;
    private final Ownership ownership;
    private final GroupLoop loop;
    private final StreamQuota quota;
    private final OpenBatches batches;
    private final FastBatches fastBatches;
    private final Consumer<PublishCommand> publish = this::publish;

    /** What the group before may have heard as well; null when there is no such group. */
    private ForwardedPublishes arrival;

    PublishPipeline(StreamWriter writer, Ownership ownership) {
        this.writer = writer;
        this.ownership = ownership;
        this.loop = writer.group().loop();
        this.quota = new StreamQuota(writer);
        this.batches = new OpenBatches(writer, loop);
        this.fastBatches = new FastBatches(writer, loop);
    }

    /** Takes a message; on the publisher's event loop. */
    void receive(InboundMessage message) {
        if (message.isHidden()) {
            return;
        }
        PublishCommand command = command(message);
        if (writer.ingest().admit(command.cost())) {
            loop.execute(command);
            writer.ingest().slowDown(message);
            return;
        }
        command.traceRefusal(JsError.STREAM_TOO_MANY_REQUESTS.of());
        if (command.isOnlyTraced()) {
            return;
        }
        if (message.reply() != null) {
            String reply = message.reply();
            loop.execute(() -> writer.replies().overloaded(reply));
        } else {
            writer.replies().refusedUnheard();
        }
    }

    private PublishCommand command(InboundMessage message) {
        return PublishCommand.of(writer, publish, message, loop.steady());
    }

    private ApiError refusal(PublishCommand command) {
        return command.refusal() != null ? command.refusal() : PublishLimits.check(writer, command, command.cost());
    }

    private void preview(PublishCommand command) {
        ApiError refused = refusal(command);
        if (refused != null) {
            command.traceRefusal(refused);
        } else {
            command.traceOutcome(writer.machine()
                    .preview(
                            loop.now(),
                            command.subject(),
                            command.record(),
                            command.headersOffset(),
                            command.payloadOffset()));
        }
        command.drop();
    }

    private void publish(PublishCommand command) {
        if (command.batch() != null || command.fast() != null) {
            command.traceArrival();
        }
        command.checkProducer();
        if (command.isOnlyTraced()) {
            preview(command);
            return;
        }
        if (ownership.state() == Ownership.State.DEPOSED) {
            command.drop();
            // Once the next leader listens, it may have received a new message too, unless both share a queue group.
            boolean onlyHere = !command.met() || writer.account().loopContext().regional();
            if (onlyHere || !writer.account().hasInterest(command.subject())) {
                writer.notTaken(command.reply());
            }
            return;
        }
        if (command.met() && !takes(command)) {
            command.drop();
            return;
        }
        if (writer.machine().config().allowMsgCounter() && command.verdict() == StreamQuota.Verdict.OPEN) {
            command.countLastMessage();
        }
        if (!quota.passes(command)) {
            return;
        }
        if (command.headersLength() > 0 && writer.machine().config().allowMsgSchedules()) {
            maskUnknownZone(command);
        }
        if (ownership.moving()) {
            ownership.park(command);
        } else if (command.batch() != null) {
            batches.take(command);
        } else if (command.fast() != null) {
            fastBatches.take(command);
        } else {
            publishAlone(command);
        }
    }

    /**
     * Replicas may know different time zones, so applying checks only the form of the name. A name that this node does not
     * know is overwritten with one that fails that check.
     */
    private static void maskUnknownZone(PublishCommand command) {
        String zone = Headers.value(command.record(), command.headersOffset(), command.payloadOffset(), Schedule.ZONE);
        if (zone != null && TimeZones.find(zone) == null) {
            HeaderEdits.fillValue(
                    command.record(), command.headersOffset(), command.payloadOffset(), Schedule.ZONE, '?');
        }
    }

    /** See {@link StreamLeader#write}. */
    void write(byte[] record, int cost, Waiter waiter) {
        writer.ingest().force(cost);
        new OwnWrite(writer, quota, record, cost, waiter).run();
    }

    /** See {@link StreamLeader#storeOnce}. */
    void storeOnce(ProducerSequence produced, String subject, byte[] headers, byte[] payload, Consumer<ApiError> done) {
        byte[] record = PublishCommand.onceRecord(writer, produced, subject, headers, payload, 0);
        write(record, record.length + StreamWriter.STORING_OVERHEAD, result -> {
            if (result instanceof PublishResult published) {
                ApiError error = published.error;
                writer.replies().republish(headers, payload, published);
                done.accept(error);
            } else if (result instanceof ApplyResult.Refused refused && refused != ApplyResult.GONE) {
                done.accept(refused.error());
            }
        });
    }

    long refusedWithoutReply() {
        return writer.replies().refusedWithoutReply();
    }

    private void publishAlone(PublishCommand command) {
        ApiError refused = refusal(command);
        if (refused == null) {
            writer.write(command);
        } else if (command.isRepeat()) {
            // A refusal would tell the producer that a stored message is missing.
            PublishResult repeat = new PublishResult();
            repeat.duplicate = true;
            command.applied(repeat);
        } else {
            command.traceRefusal(refused);
            command.drop();
            writer.refuse(command.reply(), refused);
        }
    }

    /** Whether a message is to be taken that was published: it was not passed on by the group before already. */
    private boolean takes(PublishCommand command) {
        if (!ownership.heardElsewhere()) {
            command.cameEarly();
        }
        // With gateways both leaders are in one queue group, so only one of them hears a message.
        return arrival == null || writer.account().loopContext().regional() || arrival.takes(command);
    }

    /** The stream is in this group from now on, and was in another. */
    void arrived() {
        if (arrival == null) {
            arrival = new ForwardedPublishes(loop, this::endArrival);
        }
    }

    void endArrival() {
        if (arrival != null) {
            arrival.close();
            arrival = null;
        }
    }

    /** The leader of the group before heard publishes. */
    void passedOn(ByteReader messages) {
        arrived();
        arrival.passedOn(messages, this::command, this::takePassedOn);
    }

    private void takePassedOn(PublishCommand command) {
        command.met();
        if (!writer.ingest().admit(command.cost())) {
            writer.replies().overloaded(command.reply());
        } else if (Interest.covers(writer.machine().config().subjects(), command.subject())) {
            publish(command);
        } else {
            // The group before had yet to learn that the stream takes other subjects by now.
            command.missed();
        }
    }

    void reconfigured() {
        writer.replies().reconfigured();
        quota.reconfigured();
        if (!writer.machine().config().allowBatched()) {
            fastBatches.clear();
        }
        if (!writer.machine().config().allowAtomic()) {
            batches.clear();
        }
    }

    void abandonBatches() {
        batches.clear();
        fastBatches.clear();
    }

    /** Runs this when what was published to the stream so far has its outcome. */
    void afterPending(Runnable action) {
        quota.afterWaiting(() -> writer.group().afterPending(writer.account().name(), action));
    }

    /** Messages that wait to be stored. */
    long waiting() {
        return writer.ingest().messages();
    }

    StreamQuota quota() {
        return quota;
    }
}
