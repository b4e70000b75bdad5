package io.penstock.jetstream.api.consumer;

import static io.penstock.jetstream.api.consumer.ConsumerRequests.badRequest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.Restrictions;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.config.DeadLetterRights;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.consumer.deadletter.DeadLetterWork;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterPage;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetterState;
import io.penstock.jetstream.state.consumer.Selection;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Requests that count, begin and cancel redrives. Owned by the loop. */
public final class RedriveRequests {
    private static final String TYPE = ResponseTypes.CONSUMER_REDRIVE;
    private static final int MOST_SEQUENCES = 1_000;
    private static final long MOST_RATE = 1_000_000;

    /** Counting ends after so many messages of the dead-letter stream, or so many pages of them. */
    private static final long MOST_COUNTED = 100_000;

    private static final int MOST_PAGES = 1_024;

    /** Pages from the archive are slow, and the answer must come before the client gives up. */
    private static final long MAX_COUNTING_NANOS = 4_000_000_000L;

    /** How many requests of one account may be counting on this loop. */
    private static final int MOST_COUNTING = 16;

    private final Map<String, Integer> counting = new HashMap<>();

    public void handle(ApiCall call, String streamName, String name) throws InvalidJsonException {
        // Always strict: a misspelt dry_run must not start a redrive.
        Requests.RedriveRequest request = Calls.optional(call, Requests.RedriveRequest.class, true);
        check(request);
        StreamLeader stream = Calls.stream(call, streamName);
        ConsumerState consumer = ConsumerRequests.consumer(stream, name).live();
        if (request.cancel()) {
            cancel(call, stream, consumer);
            return;
        }
        String source = request.stream() == null
                ? deadLetterStream(call, stream, consumer, request)
                : sideStream(call, stream, request.stream());
        Selection selection = select(source, consumer, request);
        if (counting.getOrDefault(call.account().name(), 0) >= MOST_COUNTING) {
            throw JsError.STREAM_TOO_MANY_REQUESTS.raise();
        }
        counting.merge(call.account().name(), 1, Integer::sum);
        new Count(call, stream, consumer, request, selection).askAfter(0);
    }

    private static void check(Requests.RedriveRequest request) {
        List<Long> sequences = request.sequences();
        if ((sequences == null ? 0 : 1) + (request.all() ? 1 : 0) + (request.cancel() ? 1 : 0) != 1) {
            throw badRequest("give exactly one of sequences, all and cancel");
        }
        if (request.cancel()
                && (request.dryRun()
                        || request.rate() != 0
                        || !request.subject().isEmpty())) {
            throw badRequest("cancel takes no other fields");
        }
        if (sequences != null
                && (sequences.isEmpty()
                        || sequences.size() > MOST_SEQUENCES
                        || sequences.stream().anyMatch(s -> s == null || s <= 0))) {
            throw badRequest("sequences must be 1 to " + MOST_SEQUENCES + " sequences of the dead-letter stream");
        }
        if (request.rate() < 0 || request.rate() > MOST_RATE) {
            throw badRequest("rate must be 1 to " + MOST_RATE + " messages a second, or 0 for no limit");
        }
        if (!request.subject().isEmpty() && !ConsumerFeatures.isTarget(request.subject())) {
            throw badRequest("subject must be one subject without wildcards or spaces");
        }
    }

    private static String deadLetterStream(
            ApiCall call, StreamLeader stream, ConsumerState consumer, Requests.RedriveRequest request) {
        String subject = consumer.features().deadLetterSubject();
        if (subject.isEmpty()) {
            throw badRequest("consumer " + consumer.name() + " has no " + ConsumerFeatures.DEAD_LETTER_SUBJECT);
        }
        StreamLookup streams = new StreamLookup(stream.group(), stream.account());
        StreamConfig source = streams.taking(subject);
        if (source == null) {
            throw badRequest(StreamLookup.noStreamTakes(subject));
        }
        DeadLetterRights.checkRedrive(call.origin(), call.account().name(), source.name(), request.subject());
        if (LetterService.deleteRefusal(source) != null) {
            throw badRequest(LetterService.deleteRefusal(source));
        }
        if (!request.subject().isEmpty() && streams.taking(request.subject()) == null) {
            throw badRequest(StreamLookup.noStreamTakes(request.subject()));
        }
        return source.name();
    }

    /** The control plane gives a consumer the jobs back that a failover had left behind. */
    private static String sideStream(ApiCall call, StreamLeader stream, String name) {
        Calls.expectManagement(call);
        if (!new StreamLookup(stream.group(), stream.account()).exists(name)) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        return name;
    }

    private static Selection select(String source, ConsumerState consumer, Requests.RedriveRequest request) {
        if (!request.dryRun()) {
            checkIdle(consumer);
        }
        List<Long> sequences = request.all() ? List.of() : List.copyOf(new TreeSet<>(request.sequences()));
        // The consumer may have had another subject of this stream before.
        return new Selection(source, "", ">", request.all() ? 0 : sequences.getLast(), sequences);
    }

    private static void checkIdle(ConsumerState consumer) {
        if (consumer.deadLetters() != null && consumer.deadLetters().redriving()) {
            throw new JsException(new ApiError(
                    409,
                    JsError.BAD_REQUEST.code(),
                    "a redrive of consumer " + consumer.name() + " is running; wait for it or cancel it"));
        }
    }

    private static void cancel(ApiCall call, StreamLeader stream, ConsumerState consumer) {
        DeadLetterState letters = consumer.deadLetters();
        if (letters == null || letters.redrive() == null) {
            throw badRequest("consumer " + consumer.name() + " has no redrive to cancel");
        }
        DeadLetterRights.checkRedrive(call.origin(), call.account().name(), letters.redrive().selection().stream(), "");
        change(call, stream, consumer.name(), JetStreamJson.object(), work -> {
            if (letters.redriving()) {
                work.cancelRedrive();
            }
        });
    }

    private static void change(
            ApiCall call, StreamLeader stream, String name, ObjectNode fields, Consumer<DeadLetterWork> change) {
        if (stream.account().suspended()) {
            throw new JsException(Restrictions.error(stream.account().restriction()));
        }
        ConsumerLeader leader = stream.ledConsumers().activated(name);
        if (leader == null) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        long epoch = leader.live().epoch();
        leader.changeRedrive(change, () -> {
            // The log ignores progress from before a reset.
            if (leader.live().epoch() != epoch) {
                Responder.error(call, TYPE, JsError.CLUSTER_NOT_AVAIL.of());
                return;
            }
            fields.set("redrive", JetStreamJson.tree(leader.deadLetters().redriveStatus()));
            AuditEvents.redriven(
                    call,
                    stream.name(),
                    leader.config(),
                    (event, logged) -> logEvent(stream, leader.live(), event, logged),
                    () -> Responder.ok(call, TYPE, fields));
        });
    }

    /** The event travels with an empty record of the consumer's progress. */
    private static void logEvent(
            StreamLeader stream, ConsumerState consumer, AuditEvent event, Consumer<Boolean> logged) {
        if (stream.machine().isVolatile()) {
            logged.accept(false);
            return;
        }
        byte[] nothing = new ByteWriter(16)
                .varint(consumer.id())
                .varint(consumer.epoch())
                .toBytes();
        stream.group().propose(RecordType.CONSUMER_OPS, stream.id(), nothing, new Waiter() {
            private boolean taken;

            @Override
            public AuditEvent takeAuditEvent() {
                taken = true;
                return event;
            }

            @Override
            public void applied(ApplyResult result) {
                logged.accept(taken && AuditEvent.isDue(result));
            }

            @Override
            public void unknown(Throwable cause) {
                logged.accept(false);
            }
        });
    }

    /** Counts the selected dead letters, then answers a dry run or begins the redrive. */
    private final class Count {
        private final ApiCall call;
        private final StreamLeader stream;
        private final ConsumerState consumer;
        private final Requests.RedriveRequest request;
        private final LetterCalls calls;
        private Selection selection;
        private long matched;
        private long bytes;
        private long skipped;
        private long scanned;
        private int pages;

        Count(
                ApiCall call,
                StreamLeader stream,
                ConsumerState consumer,
                Requests.RedriveRequest request,
                Selection selection) {
            this.call = call;
            this.stream = stream;
            this.consumer = consumer;
            this.request = request;
            this.selection = selection;
            this.calls = new LetterCalls(stream.account());
        }

        void askAfter(long after) {
            SubjectFilter subjects = request.subject().isEmpty() ? consumer.filter() : SubjectFilter.ALL;
            LetterRequest read = new LetterRequest.Read(
                    selection, stream.name(), consumer.name(), subjects, after, LetterRequest.MOST_MESSAGES, false);
            calls.ask(selection.stream(), read, this::answered);
        }

        private void answered(LetterReply reply) {
            LetterPage page = reply.isOk() ? LetterPage.decode(reply.body()) : null;
            if (page != null) {
                selection = new Selection(
                        selection.stream(), page.identity(), selection.filter(), page.last(), selection.sequences());
                matched += page.letters().size();
                bytes += page.bytes();
                skipped += page.skipped();
                scanned += page.scanned();
                boolean late = stream.group().loop().steady() - call.heard() > MAX_COUNTING_NANOS;
                if (!page.isLast() && !late && scanned < MOST_COUNTED && ++pages < MOST_PAGES) {
                    askAfter(page.upTo());
                    return;
                }
            }
            calls.close();
            counting.computeIfPresent(call.account().name(), (_, count) -> count == 1 ? null : count - 1);
            try {
                if (page == null) {
                    ApiError error = JsError.CLUSTER_NOT_AVAIL.of();
                    Responder.error(call, TYPE, new ApiError(error.code(), error.errCode(), reply.error()));
                } else if (Calls.stillLed(call, TYPE, stream)) {
                    counted(page.isLast());
                }
            } catch (JsException e) {
                Responder.error(call, TYPE, e.error());
            }
        }

        private void counted(boolean complete) {
            ObjectNode fields = JetStreamJson.object()
                    .put("stream", selection.stream())
                    .put("matched", matched)
                    .put("bytes", bytes);
            fields.put("skipped", skipped).put("complete", complete).put("dry_run", request.dryRun());
            if (request.dryRun()) {
                Responder.ok(call, TYPE, fields);
                return;
            }
            ConsumerState now =
                    ConsumerRequests.consumer(stream, consumer.name()).live();
            if (now.id() != consumer.id()) {
                throw JsError.CONSUMER_NOT_FOUND.raise();
            }
            checkIdle(now);
            change(
                    call,
                    stream,
                    now.name(),
                    fields,
                    work -> work.beginRedrive(selection, request.subject(), request.rate(), matched));
        }
    }
}
