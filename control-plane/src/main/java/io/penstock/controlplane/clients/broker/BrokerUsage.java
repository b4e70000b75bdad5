package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.Names;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/** What an account uses now, asked of the broker. */
@ApplicationScoped
public class BrokerUsage {
    private static final Logger LOG = Logger.getLogger(BrokerUsage.class);

    private final JetStream jetStream;
    private final Broker broker;

    BrokerUsage(JetStream jetStream, Broker broker) {
        this.jetStream = jetStream;
        this.broker = broker;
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

            long consumers,
            @Doc("Bytes.") long storageBytes,
            @Doc("Bytes.") long memoryBytes,

            @Doc(value = "Bytes in object storage, counted once. `storage_bytes` leaves them out.", optional = true)
            long archiveBytes,

            @Nullable @Doc("Null where the broker does not tell.")
            Long connections) {}

    /** Empty when the broker, or one of the account's regions, cannot be asked. */
    public Optional<AccountUsage> of(String accountId) {
        try {
            JsonNode info = jetStream.call(accountId, "INFO", null);
            if (!info.path("missing_regions").isEmpty()) {
                return Optional.empty();
            }
            List<String> names =
                    info.path("streams").asLong() == 0 ? List.of() : jetStream.streamNames(accountId, null);
            return Optional.of(new AccountUsage(
                    info.path("streams").asLong(),
                    names.stream()
                            .filter(name -> Names.isBucketStream("KV_", name))
                            .count(),
                    names.stream()
                            .filter(name -> Names.isBucketStream("OBJ_", name))
                            .count(),
                    info.path("consumers").asLong(),
                    info.path("storage").asLong(),
                    info.path("memory").asLong(),
                    info.path("archived_bytes").asLong(),
                    broker.connections(accountId).orElse(null)));
        } catch (RuntimeException unreachable) {
            LOG.debugf("usage of %s is unknown: %s", accountId, unreachable.toString());
            return Optional.empty();
        }
    }

    public Optional<String> serverVersion() {
        return broker.serverVersion();
    }
}
