package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Names;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/** What an account uses now, asked of the broker. */
@ApplicationScoped
public class BrokerUsage {
    private static final Logger LOG = Logger.getLogger(BrokerUsage.class);
    private static final List<String> MEDIA = List.of("storage", "memory");
    private static final int STREAMS_PER_PAGE = 256;
    private static final int MAX_LARGE_ACCOUNTS = 1_000;
    private static final Duration LIST_INTERVAL = Duration.ofMinutes(1);

    private final JetStream jetStream;
    private final Broker broker;
    private final Clock clock;

    /** Accounts whose list of streams is too long to read for each request. */
    private final Map<String, Listed> large = new ConcurrentHashMap<>();

    BrokerUsage(JetStream jetStream, Broker broker, Clock clock) {
        this.jetStream = jetStream;
        this.broker = broker;
        this.clock = clock;
    }

    /** Numbers of one account; `connections` is null where the broker does not tell. */
    @Schema
    public record AccountUsage(
            @Doc("What counts against the limit of streams: each bucket is kept in a stream of its own.")
            long streams,

            @Doc(value = "How many of `streams` are key-value buckets.", optional = true)
            long kvBuckets,

            @Doc(value = "How many of `streams` are object buckets.", optional = true)
            long objectBuckets,

            @Doc(value = "How many of `streams` store snapshots, or are deleted and can be restored.", optional = true)
            long hiddenStreams,

            long consumers,
            @Doc("Bytes.") long storageBytes,
            @Doc("Bytes.") long memoryBytes,

            @Doc(
                    value =
                            "Bytes that `max_bytes` reserves beyond `storage_bytes`. The limit counts both. With more than 256 streams it can be a minute old.",
                    optional = true)
            long unusedReservedStorageBytes,

            @Doc(value = "The same for `memory_bytes`.", optional = true)
            long unusedReservedMemoryBytes,

            @Doc(value = "Bytes in object storage, counted once. `storage_bytes` leaves them out.", optional = true)
            long archiveBytes,

            @Nullable @Doc("Null where the broker does not tell.")
            Long connections) {}

    /** Empty when the broker, or one of the account's regions, cannot be asked. */
    public Optional<AccountUsage> of(String accountId, Predicate<String> hidden) {
        try {
            JsonNode info = jetStream.call(accountId, "INFO", null);
            if (!info.path("missing_regions").isEmpty()) {
                return Optional.empty();
            }
            List<String> names =
                    info.path("streams").asLong() == 0 ? List.of() : jetStream.streamNames(accountId, null);
            JsonNode reserved = withReservations(accountId, info);
            return Optional.of(new AccountUsage(
                    info.path("streams").asLong(),
                    names.stream()
                            .filter(name -> Names.isBucketStream("KV_", name) && !hidden.test(name))
                            .count(),
                    names.stream()
                            .filter(name -> Names.isBucketStream("OBJ_", name) && !hidden.test(name))
                            .count(),
                    names.stream().filter(hidden).count(),
                    info.path("consumers").asLong(),
                    info.path("storage").asLong(),
                    info.path("memory").asLong(),
                    Reservations.unused(reserved, "storage"),
                    Reservations.unused(reserved, "memory"),
                    info.path("archived_bytes").asLong(),
                    broker.connections(accountId).orElse(null)));
        } catch (RuntimeException unreachable) {
            LOG.debugf("usage of %s is unknown: %s", accountId, unreachable.toString());
            return Optional.empty();
        }
    }

    /** Lists the streams only if stored bytes may lie within reservations. */
    private JsonNode withReservations(String accountId, JsonNode info) {
        if (MEDIA.stream()
                .noneMatch(medium -> info.path(medium).asLong() > 0
                        && info.path("reserved_" + medium).asLong() > 0)) {
            return info;
        }
        Instant now = clock.instant();
        large.values().removeIf(old -> old.expires().isBefore(now));
        Listed known = large.get(accountId);
        if (known != null && known.reservesAs(info)) {
            return known.info();
        }
        JsonNode listed = Reservations.addTo(info, jetStream.streamsAsKnown(accountId, null));
        if (info.path("streams").asLong() > STREAMS_PER_PAGE && large.size() < MAX_LARGE_ACCOUNTS) {
            large.put(accountId, new Listed(listed, now.plus(LIST_INTERVAL)));
        }
        return listed;
    }

    private record Listed(JsonNode info, Instant expires) {
        boolean reservesAs(JsonNode other) {
            return MEDIA.stream()
                    .allMatch(medium -> info.path("reserved_" + medium).equals(other.path("reserved_" + medium)));
        }
    }

    public Optional<String> serverVersion() {
        return broker.serverVersion();
    }
}
