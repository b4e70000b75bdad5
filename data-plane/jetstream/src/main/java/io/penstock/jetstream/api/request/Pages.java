package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Lists that are answered in pages by offset. Pure. */
public final class Pages {
    /** A page of infos ends with the one that takes the {@link #bytes} of its configurations to this size. */
    public static final int INFO_BYTES = 2 << 20;

    private static final int ENTRY_BYTES = 8;
    private static final int SOURCE_BYTES = 256;

    private Pages() {}

    /** About what the lists of a configuration take in an info. */
    public static long bytes(ConsumerConfig config) {
        return bytes(config.filterSubjects())
                + bytes(config.metadata())
                + bytes(config.priorityGroups())
                + (long) ENTRY_BYTES * config.backoff().size();
    }

    public static long bytes(StreamConfig config) {
        long bytes = bytes(config.subjects()) + bytes(config.metadata());
        for (StreamSource source : config.mirror() == null ? config.sources() : List.of(config.mirror())) {
            // An info shows each source twice.
            bytes += SOURCE_BYTES + 2L * source.filterSubject().length();
            for (SubjectTransformConfig transform : source.subjectTransforms()) {
                bytes += 2 * bytes(List.of(transform.src(), transform.dest()));
            }
        }
        return bytes;
    }

    private static long bytes(Map<String, String> metadata) {
        return bytes(metadata.keySet()) + bytes(metadata.values());
    }

    private static long bytes(Collection<String> texts) {
        return texts.stream().mapToLong(text -> ENTRY_BYTES + text.length()).sum();
    }

    public static int from(int offset, int total) {
        return Math.max(0, Math.min(offset, total));
    }

    public static ObjectNode page(int total, int offset, int limit) {
        return JetStreamJson.object().put("total", total).put("offset", offset).put("limit", limit);
    }
}
