package io.penstock.jetstream.stream.resend;

import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.AnswerBatch.Outcome;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.consumer.context.ProgressLog;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.state.StreamMachine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Admits the numbered requests of one stream in their senders' order, and answers them in batches. Owned by the loop, but for
 * the admission.
 */
public final class NumberedRequests implements StreamLeaders.Receiver {
    /** Acks and gets are confirmed together this often. */
    private static final long CONFIRM_NANOS = 20_000_000L;

    private static final int MAX_BATCH_BYTES = 16 << 10;

    /** Beyond this, the senders without unanswered requests are forgotten. */
    private static final int MAX_SENDERS = 1_024;

    /** One attempt of one sender. */
    private final class Attempt implements Runnable {
        final long id;
        final Consumer<byte[]> answers;

        /** Guarded by {@link #bySender}. */
        long lastAdmitted;

        /** Whether a pull or get was refused for lack of the lease. Guarded by {@link #bySender}. */
        boolean refusesReads;

        /** The sender's earlier attempt at this leader while it or one before it has unanswered requests, else null. */
        final Attempt earlier;

        final AtomicInteger unanswered = new AtomicInteger();

        /** Null while there is nothing to send. */
        AnswerBatch batch;

        Attempt(long id, Consumer<byte[]> answers, Attempt earlier) {
            this.earlier = firstPending(earlier);
            this.id = id;
            this.answers = answers;
        }

        void add(RequestId request, Outcome outcome, byte[] headers, byte[] payload) {
            if (batch == null) {
                batch = new AnswerBatch();
                group.loopContext().defer(this);
            }
            unanswered.decrementAndGet();
            batch.add(request, outcome, headers, payload);
            if (batch.length() >= MAX_BATCH_BYTES) {
                run();
            }
        }

        @Override
        public void run() {
            AnswerBatch full = batch;
            batch = null;
            if (full != null && account.client() != null) {
                answers.accept(full.toBytes());
                group.loopContext().touched(account.client());
            }
        }
    }

    /** An admitted request. */
    public final class Request implements StreamLeaders.Admitted {
        private final RequestId id;
        private final Attempt attempt;
        private boolean claimed;

        /** The request that the outcome of this publish must answer, or null. */
        public static Request answeredBy(InboundMessage publish) {
            return publish.admitted() instanceof Request request && request.id.kind() != RequestId.Kind.BATCH
                    ? request
                    : null;
        }

        private Request(RequestId id, Attempt attempt) {
            this.id = id;
            this.attempt = attempt;
        }

        public RequestId id() {
            return id;
        }

        /** Whether an earlier transmission may still wait at this leader. */
        public boolean mayHavePendingCopy() {
            return firstPending(attempt.earlier) != null;
        }

        /** Whether a publish is for this stream, whose pipeline must then answer it unless it is in a batch. On the publisher's event loop. */
        public boolean claim(StreamMachine taker) {
            boolean mine = !claimed && taker == machine;
            claimed |= mine;
            return mine;
        }

        @Override
        public void routed(boolean received) {
            if (claimed) {
                if (id.kind() == RequestId.Kind.BATCH) {
                    group.loop().execute(() -> answer(Outcome.DONE));
                }
            } else if (!received || id.kind().isPublish()) {
                group.loop().execute(() -> answer(isLeading() ? Outcome.NO_SUBSCRIBER : Outcome.NOT_TAKEN));
            } else if (id.kind() == RequestId.Kind.PULL) {
                group.loop().execute(() -> answer(Outcome.DONE));
            } else {
                confirmLater(this);
            }
        }

        public void answer(Outcome outcome) {
            attempt.add(id, outcome, AnswerBatch.NOTHING, AnswerBatch.NOTHING);
        }

        /** Has the sender pass this answer to the publisher. */
        public void answer(Outcome outcome, byte[] headers, byte[] payload) {
            attempt.add(id, outcome, headers, payload);
        }
    }

    private final GroupContext group;
    private final AccountContext account;
    private final StreamMachine machine;
    private final ProgressLog progress;
    private final BooleanSupplier moving;
    private final long term;
    private final Map<Long, Attempt> bySender = new HashMap<>();

    /** Acks and gets that wait for the next confirmation; guarded by {@link #bySender}. */
    private List<Request> unconfirmed = new ArrayList<>();

    /** Null unless the stream is served. */
    private String name;

    public NumberedRequests(
            GroupContext group,
            AccountContext account,
            StreamMachine machine,
            ProgressLog progress,
            BooleanSupplier moving) {
        this.group = group;
        this.account = account;
        this.machine = machine;
        this.progress = progress;
        this.moving = moving;
        this.term = group.replicated() ? group.log().term() : 0;
    }

    /** Admits requests from the end of this turn on, when the stream has all its subscriptions. */
    public void start() {
        if (group.clustered()) {
            name = machine.config().name();
            group.loopContext().defer(() -> {
                if (name != null) {
                    account.shared().receivers().put(name, this);
                }
            });
        }
    }

    public void stop() {
        if (name != null) {
            account.shared().receivers().remove(name, this);
            name = null;
        }
    }

    /** Whether clients' nodes reach this leader with their requests. */
    public boolean isStarted() {
        return name != null && account.shared().receivers().get(name) == this;
    }

    private static Attempt firstPending(Attempt latest) {
        Attempt attempt = latest;
        while (attempt != null && attempt.unanswered.get() == 0) {
            attempt = attempt.earlier;
        }
        return attempt;
    }

    private boolean isLeading() {
        return name != null && group.sure();
    }

    @Override
    public StreamLeaders.Admitted admit(RequestId id, Consumer<byte[]> answers) {
        if (id.term() != term
                || id.generation() != machine.generation()
                || group.withdrawal().isActive()) {
            return null;
        }
        // Publishes and acks take effect only through the log, so they need no lease.
        boolean reads = id.kind() == RequestId.Kind.PULL || id.kind() == RequestId.Kind.GET;
        boolean lacksLease = reads && group.replicated() && !group.sure();
        synchronized (bySender) {
            Attempt attempt = bySender.get(id.sender());
            if (id.previous() == 0 && (attempt == null || id.attempt() > attempt.id)) {
                if (bySender.size() >= MAX_SENDERS) {
                    bySender.values().removeIf(each -> firstPending(each) == null);
                }
                attempt = new Attempt(id.attempt(), answers, attempt);
                bySender.put(id.sender(), attempt);
            }
            if (attempt == null
                    || attempt.id != id.attempt()
                    || (id.previous() != 0 && id.previous() != attempt.lastAdmitted)) {
                return null;
            }
            // A refused read leaves no gap. Later publishes would otherwise fall behind a batch that is on its way.
            attempt.lastAdmitted = id.number();
            attempt.refusesReads |= lacksLease;
            if (reads && attempt.refusesReads) {
                return null;
            }
            attempt.unanswered.incrementAndGet();
            return new Request(id, attempt);
        }
    }

    private void confirmLater(Request request) {
        synchronized (bySender) {
            scheduleConfirmation();
            unconfirmed.add(request);
        }
    }

    private void postpone(List<Request> requests) {
        synchronized (bySender) {
            scheduleConfirmation();
            unconfirmed.addAll(0, requests);
        }
    }

    private void scheduleConfirmation() {
        if (unconfirmed.isEmpty()) {
            var _ = group.loop().schedule(CONFIRM_NANOS, this::confirm);
        }
    }

    /** Confirms requests once the log has their effect. */
    private void confirm() {
        List<Request> due;
        synchronized (bySender) {
            due = unconfirmed;
            unconfirmed = new ArrayList<>();
        }
        // This task runs after those that handle the requests.
        group.loop().execute(() -> {
            // Other streams' progress goes on waiting for an entry to share.
            if (progress.hasAcksOf(machine)) {
                progress.log(group.writable());
            }
            group.loopContext().soon();
            group.afterPending(account.name(), () -> confirm(due));
        });
    }

    private void confirm(List<Request> due) {
        boolean leading = isLeading();
        List<Request> postponed = new ArrayList<>(0);
        for (Request request : due) {
            if (name == null) {
                request.answer(Outcome.UNKNOWN);
            } else if (!leading || (request.id.kind() == RequestId.Kind.ACK && moving.getAsBoolean())) {
                postponed.add(request);
            } else {
                request.answer(Outcome.DONE);
            }
        }
        if (!postponed.isEmpty()) {
            postpone(postponed);
        }
    }
}
