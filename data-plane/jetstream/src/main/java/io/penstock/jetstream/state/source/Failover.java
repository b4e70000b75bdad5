package io.penstock.jetstream.state.source;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.stream.Stream;

/** The metadata behind a {@link StreamRole}, and the names that a stream answers to. Pure. */
public final class Failover {
    /** With "true", a mirror also copies its origin's consumers, and takes over its name when it is promoted. */
    public static final String KEY = "penstock.failover";

    /** The names that a promoted stream has taken over, oldest first, with spaces between them. Only the server sets it. */
    public static final String NAMES_KEY = "penstock.former_names";

    private Failover() {}

    /** After a failback the list may contain the stream's own name. */
    public static List<String> formerNames(StreamConfig config) {
        String names = config.metadata().get(NAMES_KEY);
        return names == null ? List.of() : List.of(names.split(" "));
    }

    /** Every name that the stream answers to, oldest first. */
    public static List<String> names(StreamConfig config) {
        return StreamRole.of(config).isPromoted()
                ? Stream.concat(formerNames(config).stream(), Stream.of(config.name()))
                        .distinct()
                        .toList()
                : List.of(config.name());
    }

    /** The name that applications have known from the start. */
    public static String firstName(StreamConfig config) {
        return names(config).getFirst();
    }

    public static boolean isBucket(StreamConfig config) {
        return firstName(config).startsWith("KV_") || firstName(config).startsWith("OBJ_");
    }
}
