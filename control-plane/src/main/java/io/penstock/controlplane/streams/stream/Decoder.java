package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.broker.RawMessage;
import java.util.List;

/** Decodes one stream's payloads with the account's schemas, for one request. Not thread-safe. */
public interface Decoder {
    Decoder NONE = _ -> null;

    interface Factory {
        /** The decoder checks the caller's permission when it first reads the registry. */
        Decoder open(String account, String stream);
    }

    /** Returns null if no schema applies. */
    Messages.DecodedPayload decode(RawMessage message);

    /** Widens {@link Browser.Filter#texts}, so that the broker also returns messages that match only when decoded. */
    default List<String> widen(List<String> texts) {
        return texts;
    }
}
