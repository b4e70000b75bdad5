package io.penstock.controlplane.testing;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamBackups.Readers;
import io.penstock.controlplane.recovery.snapshot.SnapshotStorage;
import io.quarkus.arc.Unremovable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Alternative;
import java.util.function.LongConsumer;

/** Stores nothing, and succeeds at once. */
@Alternative
@Unremovable
@ApplicationScoped
public class TestingSnapshotStorage implements SnapshotStorage {
    @Override
    public Taken take(Place place, JsonNode config, boolean withConsumers, LongConsumer progress) {
        return new Taken(config, 1, withConsumers ? 1 : 0, PrivateConsumers.NONE, 40, 20, new Secrets("00", "00"));
    }

    @Override
    public void restore(Place place, ObjectNode config, Readers readers, Secrets secrets, LongConsumer progress) {}

    @Override
    public Archive open(Place place, Secrets secrets) {
        return chunks -> chunks.accept(new byte[20]);
    }

    @Override
    public void delete(Place place) {}
}
