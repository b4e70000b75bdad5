package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.util.Locale;

/**
 * The verdict on a stream or consumer that every list and page shows.
 *
 * @param reason a code for programs; null when it is steady
 * @param message a few words for people
 */
@Schema(description = "The verdict that every list and page shows.")
public record Health(
        @Doc("`fault`: it does not do its work. `watch`: it needs a look. `held`: paused or sealed.")
        State state,

        @Nullable
        @Doc("Null when steady. Consumers: a `stall_reason`, `behind`, `standby` or `redelivering`. Streams: "
                + "`no_quorum`, `no_spare_replica`, `full`, `nearly_full`, `origin_stalled`, `conflict`, "
                + "`consumers`, `superseded` or `sealed`. In summaries and relations, also the kind of an open "
                + "finding. New ones may be added.")
        String reason,

        String message) {
    static final Health STEADY = new Health(State.STEADY, null, "Works");

    /** Worst first. */
    public enum State {
        /** It does not do its work. */
        FAULT,
        /** It needs a look. */
        WATCH,
        /** Somebody stopped it on purpose. */
        HELD,
        STEADY;

        @JsonValue
        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean needsLook() {
            return this == FAULT || this == WATCH;
        }
    }

    static String count(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
