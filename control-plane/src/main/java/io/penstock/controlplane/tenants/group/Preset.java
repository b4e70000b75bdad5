package io.penstock.controlplane.tenants.group;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.util.List;

/** One thing that a group's users may do, said without JetStream's subjects. Fields that the kind does not use are null. */
@Schema(input = true)
public record Preset(
        @Doc(
                value = "`publish` includes requests and stream acknowledgements. `respond` subscribes and "
                        + "answers each request once. Writing includes reading. `inbox` gives each user a private inbox, "
                        + "instead of those that clients choose below `_INBOX.`.",
                required = true)
        Kind kind,

        @Nullable
        @Doc("For `publish`, `subscribe` and `respond`. Optional for `inbox`, whose default is `_INBOX_{{tag(id)}}.>`.")
        List<String> subjects,

        @Nullable @Doc("For `consume`.") String stream,

        @Nullable
        @Doc(
                "For `consume`. Without it, users may also create and delete consumers of the stream. Add `inbox` and a `subscribe` preset to keep them to their own consumers, on subjects that they may subscribe to. With `inbox` alone they read the whole stream. It may contain `{{tag(KEY)}}` or `{{subject()}}`.")
        String consumer,

        @Nullable @Doc("For the KV and object kinds. It may contain `{{tag(KEY)}}` or `{{subject()}}`.")
        String bucket) {
    /** What the preset allows. */
    public enum Kind {
        @JsonProperty("publish")
        PUBLISH,
        @JsonProperty("subscribe")
        SUBSCRIBE,
        @JsonProperty("respond")
        RESPOND,
        @JsonProperty("consume")
        CONSUME,
        @JsonProperty("read_kv")
        READ_KV,
        @JsonProperty("write_kv")
        WRITE_KV,
        @JsonProperty("read_objects")
        READ_OBJECTS,
        @JsonProperty("write_objects")
        WRITE_OBJECTS,
        @JsonProperty("inbox")
        INBOX;

        boolean takesSubjects() {
            return this == PUBLISH || this == SUBSCRIBE || this == RESPOND;
        }

        boolean takesBucket() {
            return !takesSubjects() && this != CONSUME && this != INBOX;
        }
    }
}
