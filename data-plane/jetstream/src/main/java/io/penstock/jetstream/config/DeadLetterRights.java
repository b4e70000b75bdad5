package io.penstock.jetstream.config;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.util.List;

/**
 * Dead letters and redrives make the server store messages for somebody. That one must be allowed to do the same.
 *
 * <p>Permissions are checked when the request is made and not again.
 */
public final class DeadLetterRights {
    private DeadLetterRights() {}

    /** Refuses a consumer whose dead-letter subject the sender of a request may not publish to. */
    public static void checkSubject(MessageOrigin origin, String account, ConsumerConfig consumer) {
        String subject = ConsumerFeatures.of(consumer).deadLetterSubject();
        String refusal = subject.isEmpty() ? null : refusal(origin, account, subject);
        if (refusal != null) {
            throw forbidden(
                    JsError.CONSUMER_CREATE,
                    "consumer metadata " + ConsumerFeatures.DEAD_LETTER_SUBJECT + " " + refusal);
        }
    }

    /**
     * Refuses a redrive whose sender could not read, delete and publish the messages by itself.
     *
     * @param subject empty when the messages go to the consumer
     */
    public static void checkRedrive(MessageOrigin origin, String account, String deadLetterStream, String subject) {
        for (String needed : List.of(
                "$JS.API.STREAM.MSG.GET." + deadLetterStream,
                "$JS.API.STREAM.MSG.DELETE." + deadLetterStream,
                subject)) {
            String refusal = needed.isEmpty() ? null : refusal(origin, account, needed);
            if (refusal != null) {
                throw forbidden(JsError.BAD_REQUEST, "a redrive " + refusal);
            }
        }
    }

    private static String refusal(MessageOrigin origin, String account, String subject) {
        if (origin != null && !origin.account().equals(account)) {
            // Its permissions speak of the subjects of its own account.
            return "needs a user of the stream's account, and this request came through an import";
        }
        boolean allowed =
                origin != null && (origin.management() || origin.rights().allows(Subjects.fromUtf8(subject)));
        return allowed ? null : "needs the permission to publish to " + subject;
    }

    private static JsException forbidden(JsError error, String description) {
        return new JsException(new ApiError(403, error.code(), description));
    }
}
