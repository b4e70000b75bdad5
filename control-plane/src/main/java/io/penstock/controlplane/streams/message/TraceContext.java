package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.HeaderText;
import io.penstock.controlplane.clients.broker.Messaging;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Copies the W3C trace context of an HTTP call to its message. An invalid one is ignored, so that it fails no publish. Pure. */
final class TraceContext {
    static final String PARENT = "traceparent";
    static final String STATE = "tracestate";

    /** Version, trace id, parent id and flags. Versions after 00 may add fields. */
    private static final Pattern VALID_PARENT = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{1,200})?");

    private static final int MAX_STATE_CHARS = 512;

    private TraceContext() {}

    /** A message that has one of the two headers keeps its own context. {@code parent} and {@code state} may be null. */
    static Messaging.Outgoing addTo(Messaging.Outgoing message, String parent, String state) {
        boolean hasOwn = message.headers().keySet().stream()
                .anyMatch(name -> name.equalsIgnoreCase(PARENT) || name.equalsIgnoreCase(STATE));
        if (hasOwn || parent == null || !VALID_PARENT.matcher(parent).matches()) {
            return message;
        }
        Map<String, List<String>> headers = new LinkedHashMap<>(message.headers());
        headers.put(PARENT, List.of(parent));
        if (state != null && !state.isBlank() && state.length() <= MAX_STATE_CHARS && HeaderText.isValue(state)) {
            headers.put(STATE, List.of(state));
        }
        return new Messaging.Outgoing(message.subject(), headers, message.payload());
    }
}
