package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.ShareSubjects;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import java.time.Duration;
import java.util.Arrays;

/**
 * Serves the mirrors and sources of another account on {@code $JS.API.CONSUMER.SHARED.<stream>.<share>.>}. The import fixes the
 * stream and the share; the tokens behind them and the body are the importer's. An export of {@code CONSUMER.CREATE} would let the
 * importer change the owner's consumers and deliver to the owner's subjects. Here it chooses only a start and filters. Owned by the loop.
 */
public final class SharedStreams {
    /** The most consumers of one share. Each has one of so many names, so requests that come at once cannot exceed it. */
    static final int PLACES = 16;

    private static final int STREAM = 4;
    private static final int SHARE = 5;
    private static final int VERB = 6;

    private final ConsumerCreation creation;

    public SharedStreams(ConsumerCreation creation) {
        this.creation = creation;
    }

    public void handle(ApiCall call, String[] tokens) throws InvalidJsonException {
        StreamLeader stream = Calls.stream(call, tokens.length > STREAM ? Subjects.toUtf8(tokens[STREAM]) : "");
        // The owner's own clients would get round their permissions on CONSUMER.CREATE.
        if (call.origin() == null
                || call.origin().account().equals(call.account().name())) {
            throw JsError.CONSUMER_CREATE.raise("a share is used through its import");
        }
        if (tokens.length <= VERB + 1 || !tokens[VERB + 1].equals(Subjects.fromUtf8(call.askedName(stream.name())))) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        switch (tokens[VERB]) {
            case "CREATE" -> create(call, stream, tokens);
            case "FC" -> answerFlowControl(call, stream, tokens);
            // The consumers of a share go by themselves when nobody listens.
            case "DELETE" -> throw JsError.CONSUMER_NOT_FOUND.raise();
            default ->
                throw JsError.CONSUMER_CREATE.raise(
                        "a share allows only mirrors and sources without a consumer of their own");
        }
    }

    private void create(ApiCall call, StreamLeader stream, String[] tokens) throws InvalidJsonException {
        if (MetadataFlag.SUSPENDED.isSet(stream.machine().config()) || !isShared(call, stream, tokens)) {
            throw JsError.STREAM_NOT_FOUND.raise();
        }
        if (stream.machine().config().retention() != RetentionPolicy.LIMITS) {
            throw JsError.CONSUMER_CREATE.raise("a shared stream needs limits retention");
        }
        ConsumerConfig asked = JetStreamJson.read(call.body(), Requests.ConsumerCreate.class, false)
                .config();
        String prefix = ShareSubjects.deliverPrefix(tokens[SHARE]);
        if (asked == null || !asked.deliverSubject().startsWith(prefix)) {
            throw JsError.CONSUMER_CREATE.raise(
                    "the deliver subject must begin with " + prefix + "; set external.deliver");
        }
        if (asked.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT) {
            throw JsError.CONSUMER_CREATE.raise("a share does not allow the deliver policy last_per_subject");
        }
        String name =
                freeName(stream, tokens[SHARE], call.account().host().random().nextInt(PLACES));
        String subject = "$JS.API.CONSUMER.CREATE." + tokens[STREAM] + "." + name;
        byte[] body = JetStreamJson.write(new Requests.ConsumerCreate(
                call.askedName(stream.name()), readOnly(asked), ConsumerAction.CREATE, false));
        creation.create(
                new ApiCall(call.account(), subject, call.reply(), call.headers(), body, call.origin(), call.heard())
                        .redirected(subject, call.formerName()),
                subject.split("\\."));
    }

    /** False for another stream under the shared name, and once this node knows that the share is revoked. */
    private static boolean isShared(ApiCall call, StreamLeader stream, String[] tokens) {
        String prefix = ShareSubjects.requestPrefix(tokens[VERB + 1]) + tokens[SHARE] + ".";
        return call.account().context().client().exportsBelow(prefix).stream()
                .anyMatch(description -> ShareSubjects.covers(
                        description, stream.machine().config(), stream.machine().created()));
    }

    /** A consumer that acknowledges nothing, and goes when its mirror has not listened for 10 s. */
    private static ConsumerConfig readOnly(ConsumerConfig asked) {
        return ConsumerConfig.builder()
                .deliverSubject(asked.deliverSubject())
                .deliverPolicy(asked.deliverPolicy())
                .optStartSeq(asked.optStartSeq())
                .optStartTime(asked.optStartTime())
                .filterSubject(asked.filterSubject())
                .filterSubjects(asked.filterSubjects())
                .ackPolicy(AckPolicy.NONE)
                .maxDeliver(1)
                .flowControl(true)
                .idleHeartbeat(Duration.ofSeconds(1).toNanos())
                .inactiveThreshold(Duration.ofSeconds(10).toNanos())
                .direct(true)
                .build();
    }

    /** The search begins at a random place, so that mirrors which connect at once seldom want the same name. */
    private static String freeName(StreamLeader stream, String share, int first) {
        for (int i = 0; i < PLACES; i++) {
            String name = "JS_SHARE_" + share + "_" + (first + i) % PLACES;
            if (stream.machine().consumer(name) == null) {
                return name;
            }
        }
        throw JsError.CONSUMER_CREATE.raise("a share serves at most " + PLACES + " mirrors and sources");
    }

    /** A consumer heeds only the reply subject that it sent, and that names its share. */
    private static void answerFlowControl(ApiCall call, StreamLeader stream, String[] tokens) {
        ConsumerLeader consumer = tokens.length > VERB + 2 ? stream.consumer(Subjects.toUtf8(tokens[VERB + 2])) : null;
        if (consumer != null) {
            String rest = String.join(".", Arrays.copyOfRange(tokens, VERB + 1, tokens.length));
            consumer.answerFlowControl(ShareSubjects.sharedFlowControlPrefix(tokens[SHARE]) + rest, call.headers());
        }
    }
}
