package io.penstock.jetstream.api.request;

import static io.penstock.jetstream.config.MetadataFlag.DELETION_PROTECTION;

import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * Keeps clients from deleting a protected stream. In an account that the control plane manages, only the control plane can
 * end the protection; in any other account an update of the stream does.
 */
final class DeletionProtection {
    private static final String HOW_TO_END = "turn it off in the console, the REST API or Terraform";

    private DeletionProtection() {}

    /** Refuses a client's request to delete a protected stream. The control plane applies its own rule. */
    static void checkDelete(ApiCall call, StreamConfig config) {
        if (DELETION_PROTECTION.isSet(config) && !call.management()) {
            throw JsError.STREAM_DELETE.raise("stream has deletion protection: "
                    + (managed(call) ? HOW_TO_END : "remove " + DELETION_PROTECTION.key() + " from its metadata"));
        }
    }

    /** The update with the protection that the stream must keep. */
    static StreamConfig keep(ApiCall call, StreamConfig before, StreamConfig asked) {
        if (!DELETION_PROTECTION.isSet(before) || !managed(call) || call.management()) {
            return asked;
        }
        StreamConfig kept = DELETION_PROTECTION.inherit(before, asked);
        if (!DELETION_PROTECTION.isSet(kept)) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "stream configuration update can not cancel deletion protection: " + HOW_TO_END);
        }
        return kept;
    }

    /** An account whose limits are gone has just lost JetStream; its streams stay protected. */
    static boolean managed(ApiCall call) {
        return call.account().limits() == null || call.account().limits().managed();
    }
}
