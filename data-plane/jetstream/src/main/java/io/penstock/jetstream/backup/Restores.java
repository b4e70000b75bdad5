package io.penstock.jetstream.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.EventIds;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Begins restores: a subject of the account for the archive's chunks, a file for what comes there. */
public final class Restores {
    private static final Logger LOG = LoggerFactory.getLogger(Restores.class);
    private static final String CREATED = "RESTORE_CREATE";
    private static final String COMPLETE = "RESTORE_COMPLETE";

    private final Sessions sessions;

    public Restores(Sessions sessions) {
        this.sessions = sessions;
    }

    /**
     * What holds for one restore.
     *
     * @param rules checks a consumer, and is empty for one that is left out; called on another thread
     * @param consumers most consumers, 0 for any number
     * @param mostBytes most bytes of the archive, -1 for any number
     * @param spills whether the stream archives, so that the backup may be larger than the disk
     */
    public record Terms(
            Function<ConsumerConfig, Optional<ConsumerConfig>> rules, int consumers, long mostBytes, boolean spills) {}

    /**
     * A request for a restore.
     *
     * @param account on the control loop
     * @param group the solo log that takes the messages
     */
    public record Request(
            AccountContext account, GroupContext group, byte[] body, MessageOrigin origin, boolean management) {}

    /** Sends the answer to who sends the archive. */
    public interface Answer {
        /**
         * @param subject where the chunks went
         * @param reply where the answer goes
         * @param info the stream, null when it is not there
         * @param error why it is not, or null
         */
        void send(String subject, String reply, ObjectNode info, ApiError error);
    }

    /**
     * Begins a restore.
     *
     * @param started hears where the chunks are to go
     * @throws io.penstock.protocol.jetstream.JsException when it cannot begin
     */
    public void begin(Request request, RestoreTarget target, Terms terms, Consumer<String> started, Answer answer) {
        AccountContext account = request.account();
        LoopContext control = account.loopContext();
        target.check(0);
        ApiError noMemory = account.memoryRefusal(0);
        if (noMemory != null) {
            throw new JsException(noMemory);
        }
        if (!sessions.enter(account, request.management())) {
            throw JsError.STREAM_RESTORE.raise(Sessions.tooMany());
        }
        Staging file;
        try {
            file = Staging.create(control, terms.spills());
        } catch (IOException e) {
            LOG.error("no file for a restore in {}: {}", control.options().storeDirectory(), e.toString());
            sessions.leave(account);
            throw JsError.TEMP_STORAGE_FAILED.raise();
        }
        String name = target.config().name();
        long start = control.loop().now();
        Receiver receiver = new Receiver(request.group().room(), terms.mostBytes(), reply -> {
            account.client().publish(reply, null, Headers.NONE, Headers.NONE);
            account.client().flush();
        });
        String subject = "$JS.SNAPSHOT.RESTORE." + Subjects.fromUtf8(name) + "." + EventIds.next();
        InternalSubscription subscription = account.client().subscribe(subject, receiver::take);
        new RestoreRun(
                        account,
                        request.group(),
                        target,
                        new Upload(receiver, file, account.name() + " > " + name),
                        terms,
                        tarTerms(request, terms),
                        (info, error) -> {
                            subscription.close();
                            sessions.leave(account);
                            ObjectNode ended = JetStreamJson.object();
                            ended.put("start", GoTime.format(start));
                            ended.put("end", GoTime.format(control.loop().now()));
                            ended.put("bytes", receiver.total());
                            account.advisories().backup(COMPLETE, name, ended, request.origin());
                            if (receiver.lastReply() != null && account.client() != null) {
                                answer.send(subject, receiver.lastReply(), info, error);
                            }
                        })
                .start();
        started.accept(subject);
        account.advisories().backup(CREATED, name, JetStreamJson.object(), request.origin());
    }

    /** An archive that a client sends. */
    private record Upload(Receiver receiver, Staging file, String stream) implements RestoreRun.Input {
        @Override
        public void receive() throws IOException, InterruptedException {
            receiver.receive(file, stream);
        }

        @Override
        public InputStream open() throws IOException {
            return file.read();
        }

        @Override
        public void remove() {
            file.remove();
        }
    }

    /**
     * Restores a kept stream. Its consumers were admitted once, and are not checked again.
     *
     * @param account on the control loop
     * @param group the solo log that takes the messages
     * @return completes on the control loop, when the archive is no longer read
     * @throws JsException when it cannot begin
     */
    public CompletableFuture<Void> begin(
            AccountContext account, GroupContext group, RestoreTarget target, KeptArchive kept) {
        target.check(0);
        if (!sessions.enter(account, /* management= */ true)) {
            throw JsError.STREAM_RESTORE.raise(Sessions.tooMany());
        }
        StreamConfig config = target.config();
        boolean spills =
                group.options().archive() != null && ArchivePolicy.of(config).enabled();
        Terms terms = new Terms(
                consumer -> Optional.of(consumer.toBuilder().numReplicas(0).build()), 0, -1, spills);
        CompletableFuture<Void> done = new CompletableFuture<>();
        RestoreRun.Ending ending = (info, error) -> {
            sessions.leave(account);
            if (error == null) {
                done.complete(null);
            } else {
                done.completeExceptionally(new JsException(error));
            }
        };
        new RestoreRun(
                        account,
                        group,
                        target,
                        () -> kept.read(config.name()),
                        terms,
                        TarSnapshot.Terms.of(0, 0),
                        ending)
                .start();
        return done;
    }

    private static TarSnapshot.Terms tarTerms(Request request, Terms terms) {
        long node = terms.spills() ? Spill.MAX_BYTES : request.group().options().maxStorage();
        long room = terms.mostBytes() < 0 || (node >= 0 && node < terms.mostBytes()) ? node : terms.mostBytes();
        long first;
        try {
            first = JetStreamJson.read(request.body(), JsonNode.class, false)
                    .at("/state/first_seq")
                    .asLong();
        } catch (InvalidJsonException e) {
            throw JsError.INVALID_JSON.raise(e.getMessage());
        }
        return TarSnapshot.Terms.of(room, first);
    }
}
