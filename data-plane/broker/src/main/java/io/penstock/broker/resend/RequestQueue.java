package io.penstock.broker.resend;

import io.penstock.broker.internal.AnswerBatch.Answer;
import io.penstock.broker.internal.AnswerBatch.Outcome;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.resend.OpenRequest.Policy;
import io.penstock.protocol.time.ClusterTimeouts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * One sender's unanswered requests for one stream, in order. When the leader changes or refuses one, a new attempt starts
 * from the oldest. That one is sent alone, and the others follow once it has an answer.
 *
 * <p>Any thread may call {@link #answered}; the rest is for the sender's thread. Nothing is sent under the lock.
 */
public final class RequestQueue {
    /** Publishers pause while more than this is unanswered. */
    private static final long WINDOW_BYTES = 8 << 20;

    private static final long SMALL_WINDOW_BYTES = 256 << 10;

    /** Bounds what one {@link #step} sends, so that the event loop serves other accounts in between. */
    private static final long STEP_BYTES = 1 << 20;

    /** A leader that answers nothing for this long may be gone, so messages no longer bypass the queue. */
    private static final long STALL_NANOS = 1_000_000_000L;

    /** A request without an answer is forgotten after this time. */
    private static final long MAX_AGE_NANOS = 60_000_000_000L;

    /** After a timeout, requests that the leader does not take fail without a wait for this long. */
    private static final long FAIL_FAST_NANOS = 1_000_000_000L;

    /** Requests without any answer for this long are sent once more, in case they were lost. */
    private static final long SILENCE_NANOS = ClusterTimeouts.TOLERATED_OUTAGE_MILLIS * 1_000_000L;

    /** After a change of leader, the queues of a stream wait for each other's closed connections for this long. */
    private static final long TAKE_TURNS_NANOS = 1_000_000_000L;

    /** A queue that gets answers more often than this holds up no other, unless its leader has just changed. */
    private static final long SLOW_NANOS = 50_000_000L;

    /** Only so many of the oldest requests are searched for those of closed connections. */
    private static final int MAX_SEARCHED = 1_024;

    /** Later than any request. */
    static final long NONE = Long.MAX_VALUE;

    /** Each refusal in a row adds this to the pause before the next attempt. */
    private static final long BACKOFF_NANOS = 2_000_000L;

    private static final long MAX_BACKOFF_NANOS = 100_000_000L;
    private static final long NEVER = Long.MIN_VALUE;

    /** The identity and the counters that all queues of one thread share, so that a stream never sees a number again. */
    public static final class Sender {
        private final long id;
        private final AtomicLong attempts = new AtomicLong();
        private long requests;

        public Sender(long id) {
            this.id = id;
        }
    }

    /** The oldest request at a silence. A leader that was only slow answers both of its transmissions, in either order. */
    private static final class Suspect {
        final long number;
        final long silentAttempt;
        long copyAnsweredAt = NEVER;

        Suspect(long number, long silentAttempt) {
            this.number = number;
            this.silentAttempt = silentAttempt;
        }
    }

    private final Sender sender;
    private final long generation;
    private final LongConsumer freed;
    private final Runnable foundLost;

    /** The requests that may be sent or resent, by number. */
    private final SequencedMap<Long, OpenRequest> open = new LinkedHashMap<>();

    /** Those of them that this attempt has not sent. */
    private final ArrayDeque<OpenRequest> unsent = new ArrayDeque<>();

    /** Requests that will not be resent, but whose answer may still come for a while. */
    private final SequencedMap<Long, OpenRequest> abandoned = new LinkedHashMap<>();

    /** Requests on whose subject the leader does not listen. */
    private final List<OpenRequest> unwanted = new ArrayList<>();

    private final List<ReadPause> paused = new ArrayList<>();

    private long lastNumber;
    private long openBytes;
    private long unkeptBytes;
    private long freedBytes;
    private long resumeBelow;

    private boolean reachable;
    private long term;
    private long attempt;
    private long lastSent;
    private int inFlight;
    private boolean probing;

    private long retryAt;
    private long progressAt;
    private long waitingSince = NEVER;
    private long timedOutAt = NEVER;
    private long turnsBegan = NEVER;
    private int refusals;

    /** Whether this attempt began because the leader was silent, and has had no answer. */
    private boolean afterSilence;

    /** Null unless a request may have been lost. */
    private Suspect suspect;

    /** Requests that were added later than this wait. Only the sender's thread uses it. */
    private long heldAfter = NONE;

    /**
     * @param freed gets the bytes of requests that have left the queue
     * @param foundLost runs when a leader has answered a request only because it was sent again after a silence
     */
    public RequestQueue(Sender sender, long generation, LongConsumer freed, Runnable foundLost) {
        this.sender = sender;
        this.generation = generation;
        this.freed = freed;
        this.foundLost = foundLost;
        this.lastNumber = sender.requests;
    }

    /** The leader, or the route to it, has changed. */
    public synchronized void leaderChanged(boolean canReach, long newTerm, long now) {
        reachable = canReach;
        term = newTerm;
        suspect = null;
        retryAt = now;
        refusals = 0;
        turnsBegan = open.isEmpty() ? turnsBegan : now;
        if (open.isEmpty() || timedOutAt != NEVER) {
            endWait();
        }
        rewind();
    }

    private void endWait() {
        waitingSince = NEVER;
        timedOutAt = NEVER;
        refusals = 0;
    }

    /** A wait ends with its last request, however that left the queue, so that the next request gets its full time. */
    private void endWaitIfEmpty(long now) {
        if (open.isEmpty()) {
            afterSilence = false;
            if (timedOutAt == NEVER || now - timedOutAt >= FAIL_FAST_NANOS) {
                endWait();
            }
        }
    }

    /** Holds back the requests that were added after this time; {@link #NONE} holds back none. */
    void holdAfter(long time) {
        heldAfter = time;
    }

    /** Until when the stream's queues take turns because of this one; {@code now} if they do not. */
    synchronized long turnsEnd(long now) {
        return takesTurns(now) ? turnsBegan + TAKE_TURNS_NANOS : now;
    }

    private boolean takesTurns(long now) {
        return turnsBegan != NEVER && now - turnsBegan < TAKE_TURNS_NANOS;
    }

    /** When the oldest publish of a closed connection was added that may yet have to be sent, or {@link #NONE}. */
    synchronized long oldestOfClosedConnections(long now) {
        if (now - progressAt < SLOW_NANOS && !takesTurns(now)) {
            return NONE;
        }
        // A new leader that has answered the probe takes what follows it.
        boolean accepted = takesTurns(now) && !probing;
        return open.values().stream()
                .limit(MAX_SEARCHED)
                .filter(request -> request.kind.isPublish() && request.isOfClosedConnection())
                .filter(request -> !accepted || request.attempt != attempt)
                .mapToLong(request -> request.addedAt)
                .findFirst()
                .orElse(NONE);
    }

    private void rewind() {
        attempt = sender.attempts.incrementAndGet();
        inFlight = 0;
        afterSilence = false;
        probing = !open.isEmpty();
        unsent.clear();
        unsent.addAll(open.values());
    }

    /** Adds a request. Returns the id with which the caller must send it now, or null if it has to wait. */
    public synchronized RequestId add(OpenRequest request, long now) {
        endWaitIfEmpty(now);
        sender.requests++;
        request.number = ++lastNumber;
        request.addedAt = now;
        open.put(request.number, request);
        openBytes += request.bytes;
        if (unsent.isEmpty() && request.policy != Policy.UNNUMBERED && now <= heldAfter && maySend(request, now)) {
            return transmit(request, now);
        }
        unsent.add(request);
        return null;
    }

    /**
     * Numbers a publish that nobody keeps or awaits, so that a leader stores it behind the open requests or not at all.
     * Returns null if requests wait, or if a window of such publishes has gone out since the last answer.
     */
    synchronized RequestId numberUnkept(RequestId.Kind kind, int bytes) {
        if (!reachable || !unsent.isEmpty() || unkeptBytes >= WINDOW_BYTES) {
            return null;
        }
        unkeptBytes += bytes;
        sender.requests++;
        long previous = inFlight == 0 ? 0 : lastSent;
        lastSent = ++lastNumber;
        long oldestOpen = open.isEmpty() ? lastSent : oldest(open).number;
        return new RequestId(kind, sender.id, generation, term, attempt, lastSent, previous, oldestOpen, false);
    }

    private boolean maySend(long now) {
        return reachable && now - retryAt >= 0 && (!probing || inFlight == 0);
    }

    /** A batch would be lost with a silent leader, so it waits. */
    private boolean maySend(OpenRequest request, long now) {
        return request.kind == RequestId.Kind.BATCH ? leaderAnswers(now) : maySend(now);
    }

    private boolean leaderAnswers(long now) {
        return maySend(now) && (inFlight == 0 || now - progressAt < STALL_NANOS);
    }

    /** Whether a message that takes ordinary routing now stays behind the requests in this queue. */
    public synchronized boolean mayBypass(long now) {
        return unsent.isEmpty() && leaderAnswers(now);
    }

    synchronized boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    private RequestId transmit(OpenRequest request, long now) {
        long previous = inFlight == 0 ? 0 : lastSent;
        if (inFlight++ == 0 && !afterSilence) {
            progressAt = now;
        }
        lastSent = request.number;
        request.attempt = attempt;
        boolean repeated = request.copies++ > 0;
        return new RequestId(
                request.kind,
                sender.id,
                generation,
                term,
                attempt,
                request.number,
                previous,
                oldest(open).number,
                repeated);
    }

    /** Sends what may go now, and ends the waits that are too long. */
    public void step(long now) {
        List<Runnable> work = new ArrayList<>(0);
        synchronized (this) {
            unwanted.forEach(request -> work.add(request::route));
            unwanted.clear();
            forgetOld(work, now);
            reportIfLost(work, now);
            resendAfterSilence(now);
            if (!unsent.isEmpty() && waitingSince == NEVER) {
                waitingSince = now;
            }
            if (!unsent.isEmpty() && now - waitingSince >= ClusterTimeouts.REQUEST_WAIT_NANOS) {
                timedOutAt = now;
                closeAll(work, true, now);
            } else {
                sendUnsent(work, now);
            }
            endWaitIfEmpty(now);
            release(work);
        }
        work.forEach(Runnable::run);
    }

    /**
     * A leader notices a lost request only by the gap before the next one, so the last requests need this check. It spares
     * a slow leader a large window, and leaves pulls alone because a leader would serve both copies.
     */
    private void resendAfterSilence(long now) {
        if (inFlight > 0
                && !afterSilence
                && now - progressAt >= SILENCE_NANOS
                && (openBytes < SMALL_WINDOW_BYTES || open.size() == 1)
                && open.values().stream().noneMatch(request -> request.kind == RequestId.Kind.PULL)) {
            boolean wasProbing = probing;
            suspect = new Suspect(oldest(open).number, attempt);
            rewind();
            // Requests that waited behind a probe would time out at a leader that is only slow.
            probing = wasProbing;
            afterSilence = true;
        }
    }

    private void reportIfLost(List<Runnable> work, long now) {
        if (awaitsVerdict() && now - suspect.copyAnsweredAt >= SILENCE_NANOS) {
            suspect = null;
            work.add(foundLost);
        }
    }

    private boolean awaitsVerdict() {
        return suspect != null && suspect.copyAnsweredAt != NEVER;
    }

    private void judgeSuspect(Answer answer, long now) {
        if (answer.attempt() == suspect.silentAttempt) {
            suspect = null;
        } else if (answer.attempt() > suspect.silentAttempt
                && (answer.outcome() == Outcome.STORED || answer.outcome() == Outcome.DONE)) {
            suspect.copyAnsweredAt = now;
        }
    }

    private void forgetOld(List<Runnable> work, long now) {
        while (!open.isEmpty() && now - oldest(open).addedAt > MAX_AGE_NANOS) {
            giveUp(oldest(open), work);
        }
        while (!abandoned.isEmpty() && now - oldest(abandoned).abandonedAt >= ClusterTimeouts.REQUEST_WAIT_NANOS) {
            giveUp(oldest(abandoned), work);
        }
    }

    private void giveUp(OpenRequest request, List<Runnable> work) {
        forget(request);
        work.add(request::giveUp);
    }

    private static OpenRequest oldest(SequencedMap<Long, OpenRequest> requests) {
        return requests.firstEntry().getValue();
    }

    private void sendUnsent(List<Runnable> work, long now) {
        for (long bytes = 0; bytes < STEP_BYTES && !unsent.isEmpty(); bytes += unsent.remove().bytes) {
            OpenRequest request = unsent.element();
            if (request.closed) {
                continue;
            }
            if (!maySend(request, now)) {
                return;
            }
            if (request.addedAt > heldAfter) {
                // It waits for another queue and not for a leader.
                waitingSince = now;
                return;
            }
            if (request.policy == Policy.UNNUMBERED) {
                endWait();
                forget(request);
                work.add(request::route);
            } else if (request.policy != Policy.REPEATABLE && request.copies > 0) {
                abandon(request, now);
            } else if (request.policy == Policy.UNKEPT) {
                forget(request);
                work.add(request::refuse);
            } else {
                RequestId id = transmit(request, now);
                work.add(() -> request.send(id));
            }
        }
    }

    /**
     * No leader is known any more. A request that the last one has left unanswered cannot be refused, so the queue waits for the
     * next leader as after a closed route. So it does for a publish that awaits its answer. Otherwise all waits end.
     *
     * @param mayReturn false if the stream will get no leader again
     * @return whether the queue waits
     */
    public boolean leaderLost(boolean mayReturn, long now) {
        List<Runnable> work = new ArrayList<>(0);
        synchronized (this) {
            if (reachable) {
                leaderChanged(false, term, now);
            }
            if (mayReturn
                    && !open.isEmpty()
                    && (oldest(open).copies > 0 || oldest(open).awaitsAck())) {
                return true;
            }
            closeAll(work, mayReturn, now);
            release(work);
        }
        work.forEach(Runnable::run);
        return false;
    }

    /**
     * A request that a leader may have taken gets no refusal, because its client would then repeat it.
     *
     * @param streamStays whether a publish fails here, since a hung leader's subscription would swallow it
     */
    private void closeAll(List<Runnable> work, boolean streamStays, long now) {
        while (!open.isEmpty()) {
            OpenRequest request = oldest(open);
            if (request.copies > 0) {
                abandon(request, now);
            } else {
                forget(request);
                work.add(streamStays && request.awaitsAck() ? request::refuse : request::route);
            }
        }
        rewind();
    }

    public void answered(List<Answer> answers, long now) {
        List<Runnable> work = new ArrayList<>(answers.size());
        synchronized (this) {
            for (Answer answer : answers) {
                if (suspect != null && suspect.number == answer.number()) {
                    judgeSuspect(answer, now);
                }
                OpenRequest request = open.get(answer.number());
                request = request == null ? abandoned.get(answer.number()) : request;
                if (request != null) {
                    take(request, answer, work, now);
                }
            }
            release(work);
        }
        work.forEach(Runnable::run);
    }

    private void take(OpenRequest request, Answer answer, List<Runnable> work, long now) {
        switch (answer.outcome()) {
            case STORED, REFUSED -> {
                // A later transmission may succeed where this one was refused.
                if (answer.outcome() == Outcome.STORED || answer.attempt() == request.attempt) {
                    complete(request, now);
                    work.add(() -> request.answer(answer.headers(), answer.payload()));
                }
            }
            case DONE -> {
                complete(request, now);
                if (request.awaitsAck()) {
                    work.add(request::giveUp);
                }
            }
            case NO_SUBSCRIBER -> {
                request.copies--;
                if (answer.attempt() == request.attempt) {
                    if (request.copies == 0 && request.closed) {
                        work.add(request::refuse);
                    } else if (request.copies == 0) {
                        unwanted.add(request);
                    }
                    complete(request, now);
                }
            }
            case NOT_TAKEN -> {
                if (--request.copies == 0 && request.closed) {
                    forget(request);
                    work.add(request::refuse);
                }
                retry(answer, now);
            }
            case UNKNOWN -> retry(answer, now);
        }
    }

    private void retry(Answer answer, long now) {
        if (answer.attempt() == attempt) {
            retryAt = now + Math.min(refusals++ * BACKOFF_NANOS, MAX_BACKOFF_NANOS);
            rewind();
        }
    }

    private void complete(OpenRequest request, long now) {
        if (probing && request.attempt == attempt) {
            probing = false;
            // A new leader's first answers are slow, and must not use up the time.
            turnsBegan = takesTurns(now) ? now : turnsBegan;
        }
        progressAt = now;
        unkeptBytes = 0;
        afterSilence = false;
        endWait();
        forget(request);
    }

    private void forget(OpenRequest request) {
        if (request.closed) {
            abandoned.remove(request.number);
        } else {
            close(request);
        }
        freedBytes += request.bytes;
    }

    private void abandon(OpenRequest request, long now) {
        close(request);
        request.abandonedAt = now;
        int dropped = request.dropPayload();
        request.bytes -= dropped;
        freedBytes += dropped;
        abandoned.put(request.number, request);
    }

    /** The request will not be sent again. */
    private void close(OpenRequest request) {
        request.closed = true;
        request.leftQueue();
        openBytes -= request.bytes;
        inFlight -= request.attempt == attempt ? 1 : 0;
        open.remove(request.number);
    }

    private void release(List<Runnable> work) {
        if (freedBytes > 0) {
            freed.accept(freedBytes);
            freedBytes = 0;
        }
        if (!paused.isEmpty() && openBytes < resumeBelow) {
            paused.forEach(pause -> work.add(pause::resume));
            paused.clear();
        }
    }

    /** @param memoryIsShort whether the account nears its bound; the window is then small */
    synchronized boolean isFull(boolean memoryIsShort) {
        return openBytes >= (memoryIsShort ? SMALL_WINDOW_BYTES : WINDOW_BYTES);
    }

    /** Ends a publisher's pause once a quarter of the window is answered. */
    synchronized void resumeLater(ReadPause pause) {
        resumeBelow = Math.clamp(openBytes, SMALL_WINDOW_BYTES, WINDOW_BYTES) * 3 / 4;
        paused.add(pause);
    }

    public synchronized boolean hasOpenRequests() {
        return !open.isEmpty();
    }

    /** Whether the queue can be dropped. After a timeout it stays for a while, so that later requests fail quickly. */
    public synchronized boolean isIdle() {
        return open.isEmpty() && abandoned.isEmpty() && unwanted.isEmpty() && waitingSince == NEVER && !awaitsVerdict();
    }
}
