package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** Whether a stream has its bindings. Saving them leads to {@link #PENDING} from every state. */
public enum BindingState {
    /** A change has yet to reach the stream. The reconciler leads to any other state. */
    PENDING,
    SYNCED,
    /** The broker refused the bundle. It is sent again like a pending one. */
    FAILED,
    /** The stream has a bundle that the registry cannot account for, and keeps it until the bindings are saved. */
    CONFLICT,
    /** The bindings wait for a stream of this name. */
    NO_STREAM;

    boolean isUnsent() {
        return this == PENDING || this == FAILED;
    }

    @JsonValue
    String code() {
        return name().toLowerCase(Locale.ROOT);
    }
}
