package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.List;

/** Lists that are answered in pages by offset. Pure. */
public final class Pages {
    private Pages() {}

    public static int from(int offset, int total) {
        return Math.max(0, Math.min(offset, total));
    }

    public static ObjectNode page(int total, int offset, int limit) {
        return JetStreamJson.object().put("total", total).put("offset", offset).put("limit", limit);
    }

    public static <T> List<T> slice(List<T> all, int from, int limit) {
        return all.subList(from, Math.min(all.size(), from + limit));
    }
}
