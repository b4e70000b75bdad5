package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.CopyHolds;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.consumer.DeadLetterOps;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Has the dead-letter stream store one consumer's waiting dead letters, oldest first, and then lets the consumer be done
 * with them. That stream knows a repeated one by its {@link Ticket}. Owned by the loop.
 */
final class LetterSender {
    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final StreamLookup streams;
    private final Steps steps;
    private final Runnable settled;

    /** The dead letters up to this number are in the log when a step runs. */
    private long logged;

    /** The message that the pool read last. */
    private long prefetched;

    /** @param settled is run when fewer dead letters wait */
    LetterSender(ConsumerContext context, ProgressWriter progress, StreamLookup streams, Runnable settled) {
        this.settled = settled;
        this.context = context;
        this.progress = progress;
        this.streams = streams;
        this.steps = new Steps(context, progress, this::step);
    }

    void wake() {
        if (!steps.busy() && !letters().waiting().isEmpty()) {
            if (letters().producer() == 0) {
                progress.write(DeadLetterOps.producer(progress.ownProducer()));
            }
            logged = letters().lastNumber();
            steps.next();
        }
    }

    void stop() {
        steps.stop();
    }

    /** Why the waiting dead letters are not stored; null when nothing is known against it. */
    String error() {
        return letters().waiting().isEmpty() ? null : steps.error();
    }

    private void step() {
        // While the target refuses, one message is enough to find out.
        List<DeadLetter> due = letters().waiting().stream()
                .limit(steps.error() == null ? LetterRequest.MOST_MESSAGES : 1)
                .takeWhile(letter -> letter.number() <= logged && letters().hasProducerFor(letter))
                .toList();
        if (due.isEmpty()) {
            steps.rest();
            wake();
            return;
        }
        String subject = progress.live().features().deadLetterSubject();
        List<DeadLetter> gone =
                due.stream().takeWhile(letter -> !exists(letter)).toList();
        StreamConfig target = subject.isEmpty() ? null : streams.taking(subject);
        if (!gone.isEmpty()) {
            settle(gone.getLast().number(), DeadLetter.Outcome.REMOVED);
        } else if (subject.isEmpty()) {
            keep(due);
        } else if (target == null) {
            steps.retry(StreamLookup.noStreamTakes(subject));
        } else {
            try {
                send(due, target.name(), subject);
            } catch (NotCachedException miss) {
                steps.fetch(miss);
            } catch (StorageException e) {
                steps.retry("message " + due.getFirst().sequence() + " or a later one can not be read");
            }
        }
    }

    /** Leaves messages in their stream. A redriven one has no copy there, so it goes on waiting. */
    private void keep(List<DeadLetter> due) {
        List<DeadLetter> kept = due.stream()
                .takeWhile(letter -> exists(letter) && progress.live().redriven(letter.sequence()) == null)
                .toList();
        if (kept.isEmpty()) {
            steps.retry("a redriven message failed again; set " + ConsumerFeatures.DEAD_LETTER_SUBJECT);
        } else {
            settle(kept.getLast().number(), DeadLetter.Outcome.KEPT);
        }
    }

    private void send(List<DeadLetter> due, String target, String subject) {
        List<LetterRequest.Message> batch = new ArrayList<>();
        long bytes = 0;
        for (DeadLetter letter : due) {
            if (bytes >= LetterRequest.MOST_BYTES || !exists(letter)) {
                break;
            }
            RedrivenMessage redriven = progress.live().redriven(letter.sequence());
            Runnable prefetch = redriven != null || letter.sequence() == prefetched
                    ? null
                    : context.store().prefetch(letter.sequence());
            if (prefetch != null && batch.isEmpty()) {
                if (prefetch instanceof RemoteRead) {
                    throw new NotCachedException(letter.sequence());
                }
                prefetched = letter.sequence();
                steps.read(prefetch);
                return;
            }
            LetterRequest.Message message = prefetch == null ? messageOf(letter, redriven) : null;
            if (message == null) {
                break;
            }
            batch.add(message);
            bytes += message.headers().length + message.payload().length;
        }
        if (batch.isEmpty()) {
            settle(due.getFirst().number(), DeadLetter.Outcome.KEPT);
            return;
        }
        steps.ask(target, new LetterRequest.Store(letters().producer(), subject, batch), reply -> {
            if (reply.stored() > 0
                    && context.holds().keepsDeadLetters(context.loop().steady())) {
                steps.retry(CopyHolds.CAUSE + context.streamName());
            } else if (reply.stored() > 0) {
                ReceiverNotes.write(context.group(), context.machine(), target, false);
                settle(batch.get(reply.stored() - 1).number(), DeadLetter.Outcome.STORED);
            } else {
                steps.retry(reply.error());
            }
        });
    }

    /** Null when the message can not become a dead letter. */
    private LetterRequest.Message messageOf(DeadLetter letter, RedrivenMessage redriven) {
        ConsumerState live = progress.live();
        StoredMessage message =
                redriven == null ? context.store().load(letter.sequence()) : LetterHeaders.asFirstStored(redriven);
        int deliveries = live.pending().get(letter.sequence()).deliveries();
        byte[] headers = LetterHeaders.ofDeadLetter(message, context.streamName(), live.name(), letter, deliveries);
        if (headers == null && redriven != null) {
            // This is the only copy, so it loses its oversized headers and keeps its payload.
            StoredMessage bare = new StoredMessage(
                    message.sequence(), message.timestampNanos(), message.subject(), Headers.NONE, message.payload());
            headers = LetterHeaders.ofDeadLetter(bare, context.streamName(), live.name(), letter, deliveries);
        }
        return headers == null ? null : new LetterRequest.Message(letter.number(), headers, message.payload());
    }

    private void settle(long number, DeadLetter.Outcome outcome) {
        progress.write(DeadLetterOps.settle(number, outcome));
        logged = letters().lastNumber();
        steps.succeeded();
        settled.run();
    }

    private boolean exists(DeadLetter letter) {
        return progress.exists(letter.sequence());
    }

    private DeadLetterState letters() {
        return progress.live().deadLetters();
    }
}
