package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.support.problem.ProblemException;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** A stream's archive settings, which are fields in the API and metadata in the broker. Pure. */
public enum ArchiveSetting {
    AFTER(ArchivePolicy.AFTER_KEY, "archive_after", "a duration of at least 1s"),
    LOCAL_BYTES(ArchivePolicy.LOCAL_BYTES_KEY, "local_bytes", "a number of bytes from 1 KiB to 1,024 TiB");

    private final String key;
    private final String field;
    private final String expected;

    ArchiveSetting(String key, String field, String expected) {
        this.key = key;
        this.field = field;
        this.expected = expected;
    }

    public static boolean isKey(String key) {
        return Stream.of(values()).anyMatch(setting -> setting.key.equals(key));
    }

    /** Whether the broker's configuration asks for an archive. */
    public static boolean anyIn(JsonNode config) {
        return Stream.of(values()).anyMatch(setting -> setting.read(config).isPresent());
    }

    /** Refuses a request body that sets one of the metadata keys. */
    public static void refuseIn(JsonNode body) {
        for (ArchiveSetting setting : values()) {
            if (body.path("metadata").hasNonNull(setting.key)) {
                MetadataFlag.refuseKey(body, setting.key, setting.field);
            }
        }
    }

    /** A copy of the broker's configuration with the settings as fields. */
    static ObjectNode asFields(JsonNode config) {
        ObjectNode out = config.deepCopy();
        for (ArchiveSetting setting : values()) {
            setting.read(config).ifPresent(value -> MetadataFlag.remove(out.put(setting.field, value), setting.key));
        }
        return out;
    }

    /** Like {@link ConfigCodec#merge}, for a patch that may have the settings as fields. */
    public static ObjectNode merge(JsonNode config, ObjectNode patch) {
        ObjectNode out = ConfigCodec.merge(config, patch);
        for (ArchiveSetting setting : values()) {
            out.remove(setting.field);
            JsonNode given = patch.path(setting.field);
            if (given.isNull()) {
                MetadataFlag.remove(out, setting.key);
            } else if (given.isNumber()) {
                setting.write(out, given.asLong());
            }
        }
        return out;
    }

    /** Adds the present settings to a patch that clears the metadata, so that it does not turn the archive off. */
    public static void keepIn(ObjectNode patch, JsonNode config) {
        for (ArchiveSetting setting : values()) {
            if (patch.path("metadata").isNull() && !patch.has(setting.field)) {
                setting.read(config).ifPresent(value -> patch.put(setting.field, value));
            }
        }
    }

    private void write(ObjectNode config, long value) {
        config.withObjectProperty("metadata").put(key, this == AFTER ? Durations.format(value) : Long.toString(value));
        if (read(config).isEmpty()) {
            throw ProblemException.invalid(field, "range", expected + ", or null to turn it off");
        }
    }

    /** Nanoseconds or bytes. An earlier release stored any text under the keys, and such a text is no setting. */
    private OptionalLong read(JsonNode config) {
        String text = config.path("metadata").path(key).asText();
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        try {
            ArchivePolicy policy = ArchivePolicy.parse(Map.of(key, text));
            return OptionalLong.of(this == AFTER ? policy.after().toNanos() : policy.localBytes());
        } catch (IllegalArgumentException | ArithmeticException unreadable) {
            return OptionalLong.empty();
        }
    }

    /** The bytes that a stream reserves. One that archives reserves nothing, whatever its {@code max_bytes}. */
    public static long reserved(JsonNode config) {
        return anyIn(config) ? 0 : config.path("max_bytes").asLong();
    }
}
