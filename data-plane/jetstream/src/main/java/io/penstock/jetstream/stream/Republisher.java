package io.penstock.jetstream.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.routing.RepublishReply;
import io.penstock.broker.routing.RepublishReply.Audience;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordApplier;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.PersistMode;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/**
 * Publishes stored messages again. Subscribers get each at once. The account's stream that takes it is sent it until it answers,
 * usually in the same message. The {@link Outbox} has the progress of both for the next leader. Owned by the loop.
 */
public final class Republisher implements StreamFeature {
    /** Progress is logged this often. After a crash, subscribers can get the messages of this time again. */
    private static final long LOG_NANOS = 10_000_000L;

    private static final long SILENCE_NANOS = 1_000_000_000L;
    private static final long RETRY_NANOS = 100_000_000L;
    private static final int SLICE_BYTES = 128 << 10;

    /** How an answer without an error begins, which spares parsing it. */
    private static final byte[] ACCEPTED = "{\"stream\":".getBytes(StandardCharsets.US_ASCII);

    private record PubAck(@JsonProperty("error") ApiError error) {}

    private final GroupContext group;
    private final AccountContext account;
    private final StreamMachine machine;
    private final Outbox outbox;
    private final OutboxReader reader;
    private final RepublishWindow window = new RepublishWindow();
    private final Interest answers;
    private final long accountHash;

    /** Names this leader in the reply subjects. */
    private final String sender;

    /** Null while the stream does not republish. */
    private RepublishForm form;

    /** The outbox's producer that {@link #told} and the window belong to. */
    private long producer;

    private long told;
    private long answeredAt;
    private boolean running;
    private boolean beginning;
    private boolean slicing;
    private boolean paused;
    private boolean watching;
    private boolean logDue;

    public Republisher(StreamLeader stream) {
        this.group = stream.group();
        this.account = stream.account();
        this.machine = stream.machine();
        this.outbox = machine.features().outbox();
        this.reader = new OutboxReader(stream, this::send);
        this.answers = new Interest(account, group);
        this.accountHash = RepublishReply.hash(account.name());
        this.sender = Advisories.id(group.random());
    }

    @Override
    public void start() {
        running = true;
        form = RepublishForm.of(machine.config());
        // A power loss may have taken messages that were republished, and their sequences are used again.
        if (!outbox.exists() || isAsync()) {
            begin();
        }
        followOutbox();
        window.restart(window.confirmed(), RepublishWindow.MAX_MESSAGES);
        answers.only(Map.of(
                RepublishReply.inbox(sender),
                Messages.onLoop(group.loop(), (subject, _, answer) -> answered(subject, answer))));
        if (window.sent() < outbox.last()) {
            sendLater();
        }
    }

    @Override
    public void reconfigured() {
        form = RepublishForm.of(machine.config());
        followOutbox();
        if (!outbox.exists()) {
            begin();
        } else if (told < outbox.last()) {
            sendLater();
        }
    }

    @Override
    public void stop() {
        logProgress();
        running = false;
        answers.none();
        reader.stop();
    }

    /** A message was stored. This is also called while the feature is stopped. */
    @Override
    public void toRepublish(Outbox.Entry entry, boolean inOutbox) {
        if (inOutbox) {
            send();
            return;
        }
        // The cluster still has a node that knows no outbox, or the outbox is about to begin.
        RepublishForm now = running ? form : RepublishForm.of(machine.config());
        String subject = now.subject(entry.message());
        if (subject != null) {
            account.republish(subject, null, now.headers(entry), now.payload(entry.message()));
        }
        if (running && !outbox.exists()) {
            begin();
        }
    }

    private boolean isAsync() {
        return machine.config().persistMode() == PersistMode.ASYNC;
    }

    private void begin() {
        if (form != null && !beginning && group.supports(ClusterFeature.SAFE_DEFAULTS)) {
            beginning = true;
            long id = (group.random().nextLong() ^ group.loop().now()) >>> 1 | 1;
            write(Outbox.begin(id), false, () -> beginning = false);
        }
    }

    private void followOutbox() {
        if (producer != outbox.producer()) {
            producer = outbox.producer();
            told = outbox.told();
            window.restart(outbox.confirmed(), RepublishWindow.MAX_MESSAGES);
        }
    }

    // --- sending --------------------------------------------------------------------------------------------------

    private void send() {
        followOutbox();
        if (!slicing && sendSlice()) {
            sendLater();
        }
    }

    private void sendLater() {
        if (!slicing) {
            slicing = true;
            account.inSlices(() -> slicing = sendSlice());
        }
    }

    /** Returns true if more can be sent at once. */
    private boolean sendSlice() {
        followOutbox();
        for (int bytes = 0; running && form != null && account.client() != null; ) {
            int sent = told < outbox.last() && !awaitsImporters() ? tellNext() : 0;
            sent = sent > 0 || paused || window.sent() >= told || !window.hasRoomToCatchUp() ? sent : catchUp();
            if (sent == 0) {
                break;
            }
            logSoon();
            bytes += sent;
            if (bytes >= SLICE_BYTES) {
                return told < outbox.last() || window.sent() < told;
            }
        }
        return false;
    }

    /** Sends the next message that nobody has had. Returns its weight, or 0 if it has to be read first. */
    private int tellNext() {
        Outbox.Entry entry = reader.after(told);
        if (entry == null && reader.awaits(told)) {
            return 0;
        }
        boolean together = window.sent() == told && !paused && window.hasRoom();
        told = entry == null ? outbox.last() : entry.sequence();
        if (entry != null) {
            publish(entry, together ? Audience.EVERYBODY : Audience.OTHERS);
        } else if (together) {
            window.skip(told);
        }
        return entry == null ? 1 : entry.bytes();
    }

    /** As {@link #tellNext}, for a message that only the account's stream lacks. */
    private int catchUp() {
        Outbox.Entry entry = reader.after(window.sent());
        if (entry == null && reader.awaits(window.sent())) {
            return 0;
        }
        if (entry == null || entry.sequence() > told) {
            window.skip(told);
            return 1;
        }
        if (awaitsReceiver(entry)) {
            rewind(SILENCE_NANOS);
            return 0;
        }
        publish(entry, Audience.STREAM);
        return entry.bytes();
    }

    private boolean awaitsRestore() {
        return machine.config().metadata().containsKey(RestoredStream.AWAITS_RESTORE);
    }

    /** An importer's stream is sent a message only once, so what it lacked at a backup waits until all streams are restored. */
    private boolean awaitsImporters() {
        return told < outbox.released() && awaitsRestore();
    }

    private boolean awaitsReceiver(Outbox.Entry entry) {
        if (!awaitsRestore()) {
            return false;
        }
        String subject = form.subject(entry.message());
        return subject != null && account.client().streamFor(subject) == null;
    }

    /** The account's streams have answered for everything up to this sequence. The outbox learns it later. */
    public long confirmed() {
        return producer == outbox.producer() ? Math.max(window.confirmed(), outbox.confirmed()) : outbox.confirmed();
    }

    private void publish(Outbox.Entry entry, Audience audience) {
        String subject = form.subject(entry.message());
        // On these subjects, the reserved reply would make the message pass for a request of the control plane.
        // One with a wildcard overlaps with streams that do not get it, and would never be answered.
        boolean numbered = subject != null
                && !subject.startsWith("$JS.")
                && !subject.startsWith("$SYS.")
                && Subjects.isValidLiteral(subject);
        long number = outbox.numberOf(entry.sequence());
        long previous = 0;
        if (audience != Audience.OTHERS) {
            boolean stored =
                    numbered && !RepublishedMessage.isSchedule(entry.message().headers());
            StreamSubjects target = stored ? account.client().streamFor(subject) : null;
            if (target != null && dropsRepeats(target)) {
                watch();
                previous = window.add(entry.sequence(), number, target.name(), entry.bytes());
            } else {
                window.skip(entry.sequence());
                subject = audience == Audience.STREAM ? null : subject;
            }
        }
        if (subject != null) {
            long tokens = RepublishReply.sumOfTokens(subject);
            String reply =
                    new RepublishReply(audience, sender, accountHash, producer, number, previous, tokens).subject();
            account.republish(subject, numbered ? reply : null, form.headers(entry), form.payload(entry.message()));
        }
    }

    /** A stream on 0.6.0 would store a repeat, so it is sent each message once. */
    private boolean dropsRepeats(StreamSubjects target) {
        for (RemoteStream remote : account.remote().named(Subjects.toUtf8(target.name()))) {
            if (account.node().isOlder(remote.region())) {
                return false;
            }
        }
        return true;
    }

    // --- answers --------------------------------------------------------------------------------------------------

    private void answered(String subject, byte[] answer) {
        RepublishReply reply = RepublishReply.parse(subject);
        if (!running
                || reply == null
                || reply.audience() == Audience.OTHERS
                || reply.producer() != producer
                || !window.awaits(reply.number())) {
            return;
        }
        ApiError error = errorIn(answer);
        if (error == null || !RepublishedMessage.isRepeatedAfter(error)) {
            window.answered(reply.number());
            answeredAt = group.loop().steady();
            logSoon();
            send();
            group.loopContext().soon();
        } else if (window.isOldest(reply.number(), reply.previous())) {
            // The refusals of later messages, and those of an earlier transmission, only follow from this one.
            rewind(error.errCode() == OwnError.PRODUCER_OUT_OF_ORDER.code() ? 0 : RETRY_NANOS);
        }
    }

    private static ApiError errorIn(byte[] answer) {
        if (Arrays.equals(answer, 0, Math.min(answer.length, ACCEPTED.length), ACCEPTED, 0, ACCEPTED.length)) {
            return null;
        }
        try {
            return answer.length == 0
                    ? JsError.CLUSTER_NOT_AVAIL.of()
                    : JetStreamJson.read(answer, PubAck.class, false).error();
        } catch (InvalidJsonException _) {
            return JsError.CLUSTER_NOT_AVAIL.of();
        }
    }

    /** Sends again from the oldest unanswered message, which goes alone. */
    private void rewind(long pauseNanos) {
        window.restart(window.confirmed(), 1);
        paused = true;
        logSoon();
        var _ = group.loop().schedule(pauseNanos, () -> {
            paused = false;
            send();
            group.loopContext().soon();
        });
    }

    /** Call before a message enters the window. */
    private void watch() {
        if (window.isEmpty()) {
            answeredAt = group.loop().steady();
        }
        if (!watching) {
            watching = true;
            var _ = group.loop()
                    .schedule(answeredAt + SILENCE_NANOS - group.loop().steady(), this::checkSilence);
        }
    }

    private void checkSilence() {
        watching = false;
        if (!running || window.isEmpty()) {
            return;
        }
        if (group.loop().steady() - answeredAt >= SILENCE_NANOS) {
            rewind(0);
        } else {
            watch();
        }
    }

    // --- the log --------------------------------------------------------------------------------------------------

    private void logSoon() {
        if (!logDue) {
            logDue = true;
            var _ = group.loop().schedule(LOG_NANOS, () -> {
                logDue = false;
                logProgress();
            });
        }
    }

    /** Proposes what the outbox does not know yet. */
    void logProgress() {
        if (!running || producer == 0 || producer != outbox.producer()) {
            return;
        }
        // Copies of stored messages must not take the memory without which the other stream refuses them.
        boolean releases = paused
                && outbox.released() < told
                && !Outbox.replaces(machine.config())
                && account.memoryRefusal(0) != null;
        if (releases || told > outbox.told() || window.confirmed() > outbox.confirmed()) {
            write(Outbox.progress(told, window.confirmed(), releases ? told : 0), isAsync(), () -> {});
        }
    }

    private void write(byte[] body, boolean async, Runnable done) {
        if (machine.isVolatile()) {
            ByteWriter record = new ByteWriter(48).u8(RecordType.REPUBLISHED.code());
            record.varint(machine.id()).raw(body, 0, body.length);
            RecordApplier.applyUnlogged(machine, group.loop().now(), record.toBytes());
            done.run();
            return;
        }
        group.propose(RecordType.REPUBLISHED, machine.id(), body, new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                done.run();
            }

            @Override
            public boolean async() {
                return async;
            }

            @Override
            public void unknown(Throwable cause) {
                done.run();
            }
        });
    }
}
