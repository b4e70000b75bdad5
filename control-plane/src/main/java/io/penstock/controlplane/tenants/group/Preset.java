package io.penstock.controlplane.tenants.group;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** One thing that a group's users may do, said without JetStream's subjects. Fields that the kind does not use are null. */
public record Preset(Kind kind, List<String> subjects, String stream, String consumer, String bucket) {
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
        WRITE_OBJECTS;

        boolean takesSubjects() {
            return this == PUBLISH || this == SUBSCRIBE || this == RESPOND;
        }

        boolean takesBucket() {
            return !takesSubjects() && this != CONSUME;
        }
    }
}
