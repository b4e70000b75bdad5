package io.penstock.jetstream.config;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Keeps a reader in a managed account from publishing through a deliver subject. Rights are checked when the subject is set. */
public final class DeliverRights {
    /** Marks a consumer whose deliveries no stream stores. Clients ignore keys with this prefix when they compare. */
    private static final String UNSTORED_KEY = "_nats.deliver.unstored";

    /** The value of that mark if mirrors and sources still store them. */
    private static final String EXCEPT_COPIES = "except_copies";

    private static final String RECIPIENT_KEY = "_nats.deliver.recipient";

    private DeliverRights() {}

    /** The {@link Recipient} of a push consumer's deliveries. */
    public static long recipient(ConsumerConfig config) {
        return Recipient.parse(config.metadata().get(RECIPIENT_KEY));
    }

    /** The authority of a push consumer's deliveries. */
    public static Authority authority(ConsumerConfig config) {
        if (isNeverStored(config)) {
            return Authority.REPLY;
        }
        return switch (config.metadata().get(UNSTORED_KEY)) {
            case null -> Authority.DATA;
            case EXCEPT_COPIES -> Authority.COPY;
            default -> Authority.REPLY;
        };
    }

    /**
     * Checks a new deliver subject, and returns the configuration with the result in its metadata.
     *
     * @param stored null for a new consumer
     */
    public static ConsumerConfig apply(
            MessageOrigin origin, InternalClient account, String stream, ConsumerConfig stored, ConsumerConfig config) {
        String subject = config.deliverSubject();
        if (subject.isEmpty()) {
            return config;
        }
        String unstored;
        String recipient;
        if (stored != null && stored.deliverSubject().equals(subject)) {
            unstored = isNeverStored(stored) ? "true" : stored.metadata().get(UNSTORED_KEY);
            recipient = stored.metadata().get(RECIPIENT_KEY);
        } else {
            check(origin, account.account(), stream, subject, JsError.CONSUMER_INVALID_DELIVER_SUBJECT);
            // An edge site's stream or a later one may take the subject.
            StreamSubjects target =
                    Objects.requireNonNullElse(account.streamFor(Subjects.fromUtf8(subject)), StreamSubjects.UNKNOWN);
            boolean publishes = mayWrite(origin, stream, subject, null);
            unstored = mayWrite(origin, stream, subject, target) ? null : publishes ? EXCEPT_COPIES : "true";
            boolean anonymous = origin == null || origin.user().isEmpty();
            recipient = anonymous || publishes ? null : Recipient.of(origin);
        }
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(UNSTORED_KEY, (_, _) -> isNeverStored(config) ? null : unstored);
        metadata.compute(RECIPIENT_KEY, (_, _) -> recipient);
        return config.toBuilder().metadata(metadata).build();
    }

    /** Refuses a deliver subject that a user of the account may neither publish nor subscribe to. */
    public static void check(MessageOrigin origin, String account, String stream, String subject, JsError error) {
        if (origin == null
                || !origin.account().equals(account)
                || subject.startsWith(Authority.SHARED_INBOX_PREFIX)
                || mayWrite(origin, stream, subject, null)) {
            return;
        }
        // Buckets and the server's own inboxes are below $, so there a client's right to subscribe is not enough.
        boolean reserved = subject.startsWith("$") && isKind(origin, ConnectionKind.CLIENT);
        if (reserved || !origin.subscribeRights().allows(Subjects.fromUtf8(subject))) {
            String needed = reserved ? "publish" : "subscribe or publish";
            throw new JsException(new ApiError(
                    403, error.code(), "the deliver subject needs the permission to " + needed + " to " + subject));
        }
    }

    /** Watchers deliver to inboxes and need no mark. A mirror or source may listen there too. */
    private static boolean isNeverStored(ConsumerConfig config) {
        return config.deliverSubject().startsWith(Authority.INBOX_PREFIX)
                && ConsumerRules.counts(config)
                && config.ackPolicy() != AckPolicy.FLOW_CONTROL;
    }

    /**
     * A user who may update the stream could also have it republish to the subject. An importer is judged by its rights in its
     * own account, since the export grants the request.
     *
     * @param target the stream that would store the deliveries, or null. They keep their subjects and headers there, so they
     *     can replace any of its messages.
     */
    private static boolean mayWrite(MessageOrigin origin, String stream, String subject, StreamSubjects target) {
        if (origin == null || isKind(origin, ConnectionKind.ROUTER) || isKind(origin, ConnectionKind.GATEWAY)) {
            // The sender is unknown, so only the default subjects of mirrors and sources count.
            return subject.startsWith("$JS.M.") || subject.startsWith("$JS.S.");
        }
        return origin.management()
                || isKind(origin, ConnectionKind.JETSTREAM)
                || (origin.rights().allows(Subjects.fromUtf8(subject))
                        && (target == null || target.mayBeEmptiedBy(origin.rights())))
                || origin.rights().allows("$JS.API.STREAM.UPDATE." + Subjects.fromUtf8(stream));
    }

    private static boolean isKind(MessageOrigin origin, ConnectionKind kind) {
        return origin.kind().equals(kind.text());
    }
}
