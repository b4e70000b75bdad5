package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.broker.account.ConnectorSubjects;
import io.penstock.jetstream.backup.QuietCopy;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamSource;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Who will read a restored stream, as the control plane says in a header of the request. The private consumers of other
 * readers are left out. Deleting them afterwards would remove an interest stream's messages.
 *
 * @param connectors the ids of the stream's connectors; null when they are unknown
 * @param copies whether the mirrors and sources of the snapshot's stream will read it
 * @param beside whether it stands beside that stream, and does not replace it
 * @param arriving the copies that follow a queue from another account; or null
 */
record RestoredReaders(
        @JsonProperty("connectors") List<String> connectors,
        @JsonProperty("copies") boolean copies,
        @JsonProperty("beside") boolean beside,
        @JsonProperty("arriving") List<Arriving> arriving) {
    /** @param sources those that name the restored stream, if there are several */
    record Arriving(
            @JsonProperty("name") String name,
            @JsonProperty("sources") List<StreamSource> sources) {}

    private static final RestoredReaders ALL = new RestoredReaders(null, true, false, null);

    private static final String HEADER = "Penstock-Readers";

    static RestoredReaders of(ApiCall call) throws InvalidJsonException {
        String header = call.management() && call.headers().length > 0 ? Headers.value(call.headers(), HEADER) : null;
        return header == null
                ? ALL
                : JetStreamJson.read(header.getBytes(StandardCharsets.UTF_8), RestoredReaders.class, false);
    }

    /** What becomes of a consumer of the archive in this account; empty if it is left out. */
    Optional<ConsumerConfig> restored(ConsumerConfig consumer, String account, String domain) {
        return Optional.of(consumer)
                .filter(this::keeps)
                .or(() -> renamed(consumer, "_nats.mirror.", account, domain))
                .or(() -> renamed(consumer, "_nats.src.", account, domain))
                .map(kept -> beside ? QuietCopy.of(kept) : kept);
    }

    /** A copy names its consumer after its account, so an arriving one will ask for another name. */
    private Optional<ConsumerConfig> renamed(ConsumerConfig consumer, String prefix, String account, String domain) {
        Map<String, String> metadata = new HashMap<>(consumer.metadata());
        String copy = metadata.getOrDefault(prefix + "stream", "");
        Arriving known = arriving == null
                ? null
                : arriving.stream()
                        .filter(each -> copy.equals(each.name()))
                        .findFirst()
                        .orElse(null);
        // A copy of this name at an edge site has another domain, and one in another account its own deliver prefix.
        if (known == null || !consumer.sourcing() || !consumer.deliverSubject().matches("\\$JS\\.[MS]\\.[^.]+")) {
            return Optional.empty();
        }
        List<StreamSource> shared = Objects.requireNonNullElse(known.sources(), List.of());
        if (shared.size() > SourcePositions.MAX_SOURCES) {
            // A tenant wrote this list, and no stream can have so many sources.
            return Optional.empty();
        }
        String former = Objects.requireNonNullElse(metadata.put(prefix + "acc", account), "");
        int index = Source.CopyId.of(copy, former, domain).names(shared).indexOf(consumer.durableName());
        if (index < 0) {
            return Optional.empty();
        }
        String name = Source.CopyId.of(copy, account, domain).names(shared).get(index);
        return Optional.of(consumer.toBuilder()
                .name(name)
                .durableName(name)
                .metadata(metadata)
                .build());
    }

    private boolean keeps(ConsumerConfig consumer) {
        String name = consumer.durableName();
        if (ConnectorSubjects.isConsumer(name)) {
            return connectors == null || connectors.stream().anyMatch(name::contains);
        }
        return copies || !consumer.sourcing();
    }
}
