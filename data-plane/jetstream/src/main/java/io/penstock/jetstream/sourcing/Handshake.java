package io.penstock.jetstream.sourcing;

import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.SourcedRecord;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamSource;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Gets a consumer on the origin that begins behind the stream's position. It steps down for an older server, and finds out
 * how to go on when the origin was replaced. Owned by the loop.
 *
 * <p>The origin's identity changes when it is created again or restored, and when a memory stream with one replica
 * restarts. The link then asks for a consumer that starts just after the time of its last message. A mirror stalls with
 * {@code origin_recreated} unless the first such message lies behind its position.
 */
final class Handshake {
    /** Ticks until a request is repeated. An origin that answers later than that is given more. */
    private static final int ANSWER_TICKS = 6;

    private static final int MAX_ANSWER_TICKS = 120;

    /** Inboxes of unanswered requests that stay open, to learn that the origin is slow and not away. */
    private static final int MAX_OPEN_INBOXES = 8;

    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int TOKEN_CHARS = 8;

    /** Hears the outcome of {@link #begin}, once. */
    interface Listener {
        void connected(ConsumerRequest.Created consumer);

        /** @param waited whether the attempt took so long that the next needs no pause */
        void failed(Stall why, boolean waited);
    }

    private final StreamLeader stream;
    private final Source source;
    private final ConsumerRequest requests;
    private final Listener listener;
    private final ArrayDeque<InternalSubscription> inboxes = new ArrayDeque<>(1);

    /** Tells the outcome of the latest request from those of earlier ones. */
    private long attempt;

    private boolean asking;
    private int level;
    private String deliverToken;

    /** Whether the origin is not the one that the position refers to, so that the request asks by time. */
    private boolean probing;

    private int waitedTicks;
    private int answerTicks = ANSWER_TICKS;

    Handshake(StreamLeader stream, Source source, ConsumerRequest requests, Listener listener) {
        this.stream = stream;
        this.source = source;
        this.requests = requests;
        this.listener = listener;
    }

    void begin() {
        level = source.isMirror() ? ConsumerRequest.SOURCING_LEVEL : ConsumerRequest.IDENTITY_LEVEL;
        ask();
    }

    /** A consumer that an earlier request made must not deliver to the same subject. */
    private void ask() {
        deliverToken = token(stream);
        send();
    }

    private void send() {
        long own = ++attempt;
        asking = true;
        waitedTicks = 0;
        String inbox = "$JSC.R." + token(stream);
        if (inboxes.size() == MAX_OPEN_INBOXES) {
            inboxes.remove().close();
        }
        AtomicBoolean first = new AtomicBoolean(true);
        inboxes.add(stream.account().client().subscribe(inbox, message -> {
            if (first.getAndSet(false)) {
                byte[] answer = Messages.headers(message);
                byte[] body = Messages.payload(message);
                stream.group().loop().execute(() -> answered(own, answer, body));
            }
        }));
        ConsumerRequest.Message request =
                requests.create(start(), level, probing ? "" : last().identity(), deliverToken);
        byte[] headers = source.isMirror() && source.config().external() == null && last().time() > 0
                ? RestoredQueue.withPosition(request.headers(), position(), last().time())
                : request.headers();
        if (!stream.account().request(request.subject(), inbox, headers, request.body())) {
            noResponders();
        }
    }

    static String token(StreamLeader stream) {
        StringBuilder token = new StringBuilder(TOKEN_CHARS);
        for (int i = 0; i < TOKEN_CHARS; i++) {
            token.append(DIGITS.charAt(stream.group().random().nextInt(DIGITS.length())));
        }
        return token.toString();
    }

    private SourcePosition last() {
        return stream.machine().features().positions().of(source.key());
    }

    private long position() {
        return SourcedRecord.position(stream.machine(), source.key());
    }

    private ConsumerRequest.Start start() {
        StreamSource config = source.config();
        boolean anew = position() == 0 && config.optStartSeq() == 0;
        if ((probing || anew) && last().time() > 0) {
            return new ConsumerRequest.Start(0, GoTime.instant(last().time()).plusNanos(1));
        }
        if (position() > 0 && !probing) {
            return new ConsumerRequest.Start(position() + 1, null);
        }
        return new ConsumerRequest.Start(config.optStartSeq(), config.optStartSeq() > 0 ? null : config.optStartTime());
    }

    private void answered(long own, byte[] headers, byte[] body) {
        assert OnLoop.check(stream.group().loop());
        if (!asking) {
            return;
        }
        if (own != attempt) {
            answerTicks = Math.min(MAX_ANSWER_TICKS, answerTicks * 2);
        } else if (body.length == 0) {
            noResponders();
        } else {
            try {
                created(requests.read(headers, body), RestoredQueue.continues(headers));
            } catch (JsException e) {
                refused(e.error());
            }
        }
    }

    private void noResponders() {
        fail(new Stall(Stall.Reason.ORIGIN_UNREACHABLE, requests.failure("no responders for the origin's API")));
    }

    private void refused(ApiError error) {
        boolean older = Stall.is(error, JsError.REQUIRED_API_LEVEL) || Stall.is(error, JsError.INVALID_JSON);
        if (older && level >= ConsumerRequest.SOURCING_LEVEL) {
            level--;
            send();
        } else if (Stall.is(error, JsError.CONSUMER_STREAM_IDENTITY_MISMATCH) && !probing) {
            probing = true;
            ask();
        } else {
            fail(Stall.ofOrigin(error));
        }
    }

    /** @param continues whether a queue says that it goes on behind the position, although its consumer begins earlier */
    private void created(ConsumerRequest.Created consumer, boolean continues) {
        if (level >= ConsumerRequest.SOURCING_LEVEL && requests.ignoredSourcing(consumer)) {
            level = ConsumerRequest.SOURCING_LEVEL - 1;
            ask();
            stream.account().request(requests.deleteSubject(), "$JSC.R." + token(stream), Headers.NONE, Headers.NONE);
            return;
        }
        SourcePosition last = last();
        boolean other = !last.identity().isEmpty() && !last.identity().equals(consumer.identity());
        // An origin starts such a consumer at its own end at the latest. It has lost what was copied from it.
        boolean behind = !consumer.acknowledged() && consumer.streamSequence() < last.sequence();
        if (probing || behind || other) {
            discard(consumer);
        }
        if (probing) {
            probed(consumer, last, continues);
        } else if (behind || (other && !consumer.identity().isEmpty() && last.sequence() > 0)) {
            probing = true;
            ask();
        } else if (other) {
            reset(consumer.identity(), last.sequence(), last.time());
        } else {
            answerTicks = Math.clamp(2L * waitedTicks, ANSWER_TICKS, MAX_ANSWER_TICKS);
            stop();
            listener.connected(consumer);
        }
    }

    /**
     * If the origin's first newer message lies behind the position, it continues the old one, as a restored backup does.
     * Otherwise a source begins anew, with the messages that are newer than its last. A mirror cannot, because it would use sequences twice.
     */
    private void probed(ConsumerRequest.Created consumer, SourcePosition last, boolean continues) {
        if (consumer.streamSequence() >= last.sequence() || (continues && source.isMirror())) {
            reset(consumer.identity(), last.sequence(), last.time());
        } else if (source.isMirror()) {
            fail(new Stall(
                    Stall.Reason.ORIGIN_RECREATED,
                    JsError.CONSUMER_STREAM_IDENTITY_MISMATCH.of(
                            "the origin has begun anew below the mirror's sequence " + last.sequence()
                                    + "; promote the mirror or create it again")));
            probing = true;
        } else {
            reset(consumer.identity(), 0, last.time());
        }
    }

    private void reset(String identity, long sequence, long time) {
        long own = ++attempt;
        probing = false;
        waitedTicks = 0;
        byte[] record = SourcedRecord.reset(stream.id(), source.key(), identity, sequence, time);
        boolean leaves = last().sequence() > 0
                && !StreamRole.of(stream.machine().config()).isStandby()
                && stream.group().supports(ClusterFeature.SAFE_DEFAULTS);
        stream.write(leaves ? SourcedRecord.leaving(record) : record, 0, result -> {
            if (asking && own == attempt && result instanceof ApplyResult.Refused refused) {
                fail(Stall.ofLimit(refused.error()));
            } else if (asking && own == attempt) {
                ask();
            }
        });
    }

    /** Deletes a consumer that is not needed any more, where that is possible. */
    void discard(ConsumerRequest.Created consumer) {
        String subject = requests.discardSubject(consumer);
        if (subject != null) {
            stream.account().request(subject, "$JSC.R." + token(stream), Headers.NONE, Headers.NONE);
        }
    }

    private void fail(Stall why) {
        stop();
        listener.failed(why, false);
    }

    void tick() {
        if (asking && ++waitedTicks >= answerTicks) {
            asking = false;
            probing = false;
            listener.failed(
                    new Stall(Stall.Reason.ORIGIN_UNREACHABLE, requests.failure("the origin does not answer")), true);
        }
    }

    void stop() {
        asking = false;
        probing = false;
        inboxes.forEach(InternalSubscription::close);
        inboxes.clear();
    }
}
