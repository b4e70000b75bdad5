package io.penstock.jetstream.consumer.deadletter;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetterOps;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.consumer.Redrive;
import io.penstock.jetstream.state.consumer.Selection;
import io.penstock.protocol.jetstream.ConsumerStatus;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Locale;

/** The dead letters and the redrive of one active consumer. Owned by the loop. */
public final class DeadLetterWork {
    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final StreamLookup streams;
    private final LetterSender sender;
    private final RedriveRun redrive;

    /** @param wake is run when the consumer may have more to deliver */
    public DeadLetterWork(ConsumerContext context, ProgressWriter progress, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.streams = new StreamLookup(context.group(), context.account());
        this.sender = new LetterSender(context, progress, streams, wake);
        this.redrive = new RedriveRun(context, progress, streams, wake);
    }

    /** Begins whatever the consumer's state calls for and is not under way. */
    public void wake() {
        sender.wake();
        redrive.wake();
    }

    /** Gives up what is under way; {@link #wake} begins it again. */
    public void stop() {
        sender.stop();
        redrive.stop();
    }

    /** Begins a redrive; none may be running. */
    public void beginRedrive(Selection selection, String subject, long rate, long total) {
        long producer = (progress.ownProducer()
                        ^ context.group().random().nextLong()
                        ^ context.loop().now())
                | 1;
        redrive.stop();
        progress.write(DeadLetterOps.redrive(
                new Redrive(selection, subject, rate, context.loop().now(), total, producer)));
    }

    /** The redrive must be running. */
    public void cancelRedrive() {
        redrive.stop();
        Redrive.Progress cancelling = progress.live().deadLetters().progress().in(Redrive.State.CANCELLING, "");
        progress.write(DeadLetterOps.advance(cancelling, List.of()));
    }

    /** Why no stream can take the consumer's dead letters, or null. */
    public String missingTarget() {
        String subject = progress.features().deadLetterSubject();
        if (subject.isEmpty()) {
            return "it has no " + ConsumerFeatures.DEAD_LETTER_SUBJECT;
        }
        return streams.taking(subject) == null ? StreamLookup.noStreamTakes(subject) : null;
    }

    /** How many messages would be in no stream without the consumer. An interest stream removes those that wait. */
    public int onlyCopies() {
        ConsumerState live = progress.live();
        if (live.deadLetters() == null) {
            return 0;
        }
        int copies = live.deadLetters().redriven().size();
        if (context.machine().config().retention() == RetentionPolicy.INTEREST) {
            copies += (int) live.deadLetters().waiting().stream()
                    .filter(letter -> live.redriven(letter.sequence()) == null && progress.exists(letter.sequence()))
                    .count();
        }
        return copies;
    }

    /** Cancels a running redrive. */
    public void endRedrive() {
        DeadLetterState letters = progress.live().deadLetters();
        if (letters.redriving() && letters.progress().state() == Redrive.State.RUNNING) {
            cancelRedrive();
        }
    }

    /** Null when the consumer has no dead-letter subject and never had a dead letter. */
    public ConsumerStatus.DeadLetters letterStatus() {
        String subject = progress.features().deadLetterSubject();
        DeadLetterState letters = progress.live().deadLetters();
        StreamConfig target = subject.isEmpty() ? null : streams.taking(subject);
        String stream = target == null ? null : target.name();
        if (letters == null) {
            return subject.isEmpty() ? null : new ConsumerStatus.DeadLetters(subject, stream, 0, 0, 0, 0, null);
        }
        return new ConsumerStatus.DeadLetters(
                subject,
                stream,
                letters.waiting().size(),
                letters.stored(),
                letters.removed(),
                letters.kept(),
                sender.error());
    }

    /** Null when there was no redrive. */
    public ConsumerStatus.RedriveStatus redriveStatus() {
        DeadLetterState letters = progress.live().deadLetters();
        if (letters == null || letters.redrive() == null) {
            return null;
        }
        Redrive asked = letters.redrive();
        Redrive.Progress state = letters.progress();
        String failure = state.error().isEmpty() ? null : state.error();
        return new ConsumerStatus.RedriveStatus(
                state.state().name().toLowerCase(Locale.ROOT),
                asked.selection().stream(),
                Math.max(asked.total(), state.done()),
                state.done(),
                state.skipped(),
                asked.subject().isEmpty() ? null : asked.subject(),
                asked.rate(),
                GoTime.instant(asked.startedAt()),
                letters.redriving() ? redrive.error() : failure);
    }
}
