package io.penstock.jetstream.api.consumer;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.PublishRights;
import io.penstock.claims.PresetMarks;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.NatsHash;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits a bucket's readers in a managed account to watchers. Clients name a watcher at random, so a reader's permissions must
 * allow creating and deleting consumers of any name.
 */
final class BucketReaders {
    private BucketReaders() {}

    /** Checks the configuration that a request asks for, and adds a reader as its owner. A reader's edge site may mirror the bucket. */
    static ConsumerConfig admit(ApiCall call, String stream, String name, ConsumerConfig config) {
        if (!onlyReads(call, stream, name)) {
            return config;
        }
        if (!isWatcher(config)) {
            throw refusal();
        }
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.put(ConsumerRules.READER_KEY, owner(call.origin()));
        return config.toBuilder().metadata(metadata).build();
    }

    /** A user keeps its name when its key changes. Other readers see the result, so it is hashed. */
    private static String owner(MessageOrigin origin) {
        return NatsHash.of(origin.nameTag().isEmpty() ? origin.user() : origin.issuerKey() + " " + origin.nameTag());
    }

    /** Checks the consumer that a request would change or delete. */
    static void checkExisting(ApiCall call, String stream, String name, ConsumerConfig config) {
        if (!onlyReads(call, stream, name)) {
            return;
        }
        boolean receives = config.deliverSubject().isEmpty()
                ? call.origin().rights().allows("$JS.API.CONSUMER.MSG.NEXT." + tokens(call, stream, name))
                : call.origin().subscribeRights().allows(Subjects.fromUtf8(config.deliverSubject()));
        boolean owns = owner(call.origin()).equals(config.metadata().get(ConsumerRules.READER_KEY));
        if (!owns || !receives || !isWatcher(config) || !ConsumerRules.counts(config)) {
            throw refusal();
        }
    }

    /** Hides another user's watcher from a reader who could subscribe to its inbox by name. */
    static void checkShown(ApiCall call, String stream, String name, ConsumerConfig config) {
        if (config.deliverSubject().startsWith(Authority.SHARED_INBOX_PREFIX)
                && onlyReads(call, stream, name)
                && call.origin().subscribeRights().allow().contains(PresetMarks.OWN_INBOXES)
                && !owner(call.origin()).equals(config.metadata().get(ConsumerRules.READER_KEY))) {
            throw JsError.CONSUMER_NOT_FOUND.raise();
        }
    }

    private static boolean isWatcher(ConsumerConfig config) {
        return config.durableName().isEmpty() && config.ackPolicy() == AckPolicy.NONE;
    }

    private static boolean onlyReads(ApiCall call, String stream, String name) {
        MessageOrigin origin = call.origin();
        String asked = call.askedName(stream);
        if (!(asked.startsWith("KV_") || asked.startsWith("OBJ_"))
                || !call.account().context().isManaged()
                || origin == null
                || origin.management()
                || !origin.account().equals(call.account().name())) {
            return false;
        }
        PublishRights rights = origin.rights();
        String both = tokens(call, stream, name);
        // The requests of mirrors and sources come without rights.
        return !rights.equals(PublishRights.NONE)
                && !rights.allows("$JS.ACK." + both + ".1.1.1.1.1")
                && !rights.allows("$JS.API.CONSUMER.DURABLE.CREATE." + both)
                && !rights.allows("$JS.API.STREAM.UPDATE." + Subjects.fromUtf8(asked));
    }

    private static String tokens(ApiCall call, String stream, String name) {
        return Subjects.fromUtf8(call.askedName(stream) + "." + name);
    }

    private static JsException refusal() {
        return new JsException(
                new ApiError(
                        403,
                        JsError.BAD_REQUEST.code(),
                        "a bucket's reader may manage only its own watchers; this consumer needs the permission to acknowledge for it"));
    }
}
