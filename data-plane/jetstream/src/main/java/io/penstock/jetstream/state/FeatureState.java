package io.penstock.jetstream.state;

import io.penstock.jetstream.state.archive.ArchiveMap;
import io.penstock.jetstream.state.consumer.ProducerSequences;
import io.penstock.jetstream.state.cut.Deletions;
import io.penstock.jetstream.state.cut.Epochs;
import io.penstock.jetstream.state.cut.Erasures;
import io.penstock.jetstream.state.cut.Receivers;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.feature.FinishedJobs;
import io.penstock.jetstream.state.feature.MessageHolder;
import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.jetstream.state.feature.Resends;
import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.feature.UnclaimedMessages;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.jetstream.state.part.ReceivedParts;
import io.penstock.jetstream.state.resend.Outbox;
import io.penstock.jetstream.state.resend.RecentPublishes;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.state.schema.StoredSchemas;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.storage.StreamStore;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/** One stream's state of every {@link StateKind}. */
public final class FeatureState {
    private static final StateKind[] KINDS = StateKind.values();

    final ReceivedParts parts = new ReceivedParts();
    final ArchiveMap archive;
    private final StoredSchemas schemas = new StoredSchemas();
    private final SourcePositions positions = new SourcePositions();
    private final ScheduleIndex schedules = new ScheduleIndex();
    private final ProducerSequences producers = new ProducerSequences();
    private final StandbyState standby = new StandbyState();
    private final Deletions deletions = new Deletions();
    private final UnclaimedMessages unclaimed = new UnclaimedMessages();
    private final Receivers receivers = new Receivers();
    private final Epochs epochs = new Epochs();
    private final RecentPublishes recent = new RecentPublishes();
    private final Outbox outbox = new Outbox();
    private final FinishedJobs finishedJobs = new FinishedJobs();
    private final Erasures erasures = new Erasures();
    private final Resends resends = new Resends();
    private final StreamStore store;
    private final ObjLongConsumer<String> remover;

    /** Null in all streams but MQTT queues. */
    private MqttSessionTable mqtt;

    /** @param remover removes a message, given its subject and sequence */
    FeatureState(StreamStore store, ObjLongConsumer<String> remover) {
        this.store = store;
        this.remover = remover;
        this.archive = new ArchiveMap(store);
    }

    /** Makes no call through the interface, because the sizes are read for every batch of publishes. */
    public boolean has(StateKind kind) {
        return switch (kind) {
            case ERASURES -> erasures.exists();
            case FINISHED_JOBS -> finishedJobs.exists();
            case RESENDS -> resends.exists();
            case OUTBOX -> outbox.exists();
            case RECENT_PUBLISHES -> !recent.isEmpty();
            case IMPORT_PARTS -> parts.length() > 0;
            case MQTT_SESSIONS -> mqtt != null && mqtt.exists();
            case EPOCHS -> epochs.exists();
            case UNCLAIMED -> unclaimed.exists();
            case RECEIVERS -> receivers.exists();
            case DELETIONS -> deletions.exists();
            case STANDBY -> standby.exists();
            case SCHEMAS -> schemas.exists();
            case ARCHIVE -> archive.exists();
            case POSITIONS -> !positions.isEmpty();
            case SCHEDULES -> !schedules.isEmpty();
            case PRODUCERS -> !producers.isEmpty();
        };
    }

    public OptionalState of(StateKind kind) {
        return switch (kind) {
            case ERASURES -> erasures;
            case FINISHED_JOBS -> finishedJobs;
            case RESENDS -> resends;
            case OUTBOX -> outbox;
            case RECENT_PUBLISHES -> recent;
            case IMPORT_PARTS -> parts;
            case MQTT_SESSIONS -> mqtt();
            case EPOCHS -> epochs;
            case UNCLAIMED -> unclaimed;
            case RECEIVERS -> receivers;
            case DELETIONS -> deletions;
            case STANDBY -> standby;
            case SCHEMAS -> schemas;
            case ARCHIVE -> archive;
            case POSITIONS -> positions;
            case SCHEDULES -> schedules;
            case PRODUCERS -> producers;
        };
    }

    /** Empties one of the kinds that a standby keeps dormant. */
    void clear(StateKind kind) {
        switch (kind) {
            case RESENDS -> resends.clear();
            case UNCLAIMED -> unclaimed.clear();
            case RECEIVERS -> receivers.clear();
            case DELETIONS -> deletions.clear();
            case SCHEMAS -> schemas.set(0, new byte[0]);
            case POSITIONS -> positions.clear();
            case PRODUCERS -> producers.clear();
            case ERASURES -> erasures.clear();
            case FINISHED_JOBS -> finishedJobs.clear();
            case OUTBOX, EPOCHS, RECENT_PUBLISHES, IMPORT_PARTS, MQTT_SESSIONS, STANDBY, ARCHIVE, SCHEDULES ->
                throw new IllegalArgumentException(kind + " is never dormant");
        }
    }

    /** Null while the consumers decide which messages are needed. */
    MessageHolder holder() {
        return has(StateKind.MQTT_SESSIONS) ? mqtt : null;
    }

    /** The oldest format that holds the stream's state of the included kinds; 0 when it has none. */
    int format(Predicate<StateKind> included) {
        for (StateKind kind : KINDS) {
            if (has(kind) && included.test(kind)) {
                return kind.format();
            }
        }
        return 0;
    }

    long digest(long start) {
        long sum = start;
        for (StateKind kind : KINDS) {
            sum = has(kind) ? of(kind).digest(sum) : sum;
        }
        return sum;
    }

    long memoryBytes() {
        long bytes = 0;
        for (StateKind kind : KINDS) {
            bytes += has(kind) ? of(kind).memoryBytes() : 0;
        }
        return bytes;
    }

    long encodedBytes(Predicate<StateKind> included) {
        long bytes = 0;
        for (StateKind kind : KINDS) {
            bytes += has(kind) && included.test(kind) ? of(kind).encodedBytes() : 0;
        }
        return bytes;
    }

    public MqttSessionTable mqtt() {
        if (mqtt == null) {
            mqtt = new MqttSessionTable(store, remover);
        }
        return mqtt;
    }

    UnclaimedMessages unclaimed() {
        return unclaimed;
    }

    public FinishedJobs finishedJobs() {
        return finishedJobs;
    }

    /** Drops what is known of messages below the stream's first one. */
    void forgetGone() {
        if (finishedJobs.exists() && store.bytes() == 0) {
            finishedJobs.clear();
        } else if (finishedJobs.exists()) {
            finishedJobs.removeBelow(store.state().firstSequence());
        }
        if (unclaimed.exists() && store.state().firstSequence() > unclaimed.lastSequence()) {
            unclaimed.clear();
        }
    }

    Resends resends() {
        return resends;
    }

    public Epochs epochs() {
        return epochs;
    }

    public Receivers receivers() {
        return receivers;
    }

    public Deletions deletions() {
        return deletions;
    }

    public Erasures erasures() {
        return erasures;
    }

    public StandbyState standby() {
        return standby;
    }

    public RecentPublishes recentPublishes() {
        return recent;
    }

    public Outbox outbox() {
        return outbox;
    }

    public StoredSchemas schemas() {
        return schemas;
    }

    public SourcePositions positions() {
        return positions;
    }

    public ScheduleIndex schedules() {
        return schedules;
    }

    public ProducerSequences producers() {
        return producers;
    }
}
