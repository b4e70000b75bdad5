package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerOps;
import io.penstock.jetstream.state.consumer.ConsumerOrigin;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.state.consumer.CutConsumers;
import io.penstock.jetstream.state.consumer.DeadLetterOps;
import io.penstock.jetstream.state.consumer.EarlierJobs;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.consumer.Replacement;
import io.penstock.jetstream.state.consumer.StartSearches;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Applies the records that create, change and remove the consumers of one stream, and those with their progress. */
final class StreamConsumers {
    private final StreamMessages stream;
    private final ConsumerTable table;
    private final StartSearches searches;
    private final Retention retention;

    StreamConsumers(StreamMessages stream, ConsumerTable table, StartSearches searches, Retention retention) {
        this.stream = stream;
        this.table = table;
        this.searches = searches;
        this.retention = retention;
    }

    /**
     * Creates or updates a consumer.
     *
     * @throws io.penstock.protocol.jetstream.JsException when the request does not fit what is there; nothing changed
     */
    void put(String name, ConsumerConfig requested, ConsumerAction action, long now, int limit, ConsumerOrigin origin) {
        ConsumerState existing = table.get(name);
        if (existing == null) {
            ConsumerRules.checkNew(stream.config(), table, requested, action, limit);
            stream.touched();
            ConsumerState created = table.create(name, now, requested);
            searches.begin(table.edit(created, consumer -> consumer.origin(origin)), stream.config());
            return;
        }
        ConsumerConfig next = ConsumerRules.keepingPause(existing.config(), requested);
        ConsumerRules.checkUpdate(stream.config(), table, existing, next, action);
        if (!next.equals(existing.config())) {
            configure(existing, next);
        }
    }

    /** Updates a consumer, or replaces it where an update cannot make the change. It throws as {@link #put} does. */
    void replace(String name, ConsumerConfig requested, long now, Replacement start) {
        ConsumerState old = table.get(name);
        if (old == null || ConsumerRules.obstacleToUpdate(old.config(), requested) == null) {
            put(name, requested, ConsumerAction.UPDATE, now, 0, null);
            return;
        }
        if (old.id() != start.oldId()) {
            throw JsError.CONSUMER_CREATE.raise("the consumer was created again meanwhile");
        }
        ConsumerRules.checkReplacement(stream.config(), table, old, requested);
        ConsumerConfig next = ConsumerRules.withRequiredLevel(ConsumerRules.keepingPause(old.config(), requested));
        table.remove(name);
        ConsumerState created = table.edit(table.create(name, now, next), consumer -> {
            consumer.origin(old.origin());
            consumer.mirrorReader(old.isMirrorReader());
        });
        announceRemoval(old);
        if (start.next() == 0) {
            searches.begin(created, stream.config());
        } else {
            stream.events()
                    .consumerAdded(table.edit(created, one -> one.startWith(start.unfinished(), start.next() - 1)));
        }
        // Retention comes last, so that it keeps what the new consumer needs.
        release(old);
    }

    /** Makes a standby's copies those of a cut. A consumer that a client made on the standby stays as it is. */
    void take(CutConsumers cut, Map<String, String> refused) {
        StandbyState standby = stream.features().standby();
        cut.obsolete(table).forEach(copy -> remove(copy.name()));
        cut.deleted().forEach(name -> standby.missConsumer(name, null));
        if (cut.whole()) {
            standby.missNoConsumer();
        }
        for (String name : cut.changed().keySet()) {
            ConsumerState own = table.get(name);
            String obstacle = own != null && own.origin() == null ? ConsumerCopy.NAME_TAKEN : refused.get(name);
            int id = own == null ? table.nextId() : own.id();
            ConsumerState copy = obstacle == null ? cut.nextCopy(name, own, id, stream.safeRules()) : null;
            standby.missConsumer(name, obstacle == null && copy == null ? "its copy is out of date" : obstacle);
            if (copy != null) {
                String known = copy.origin() == null
                        ? standby.config().name()
                        : copy.origin().streamName();
                copy.origin(new ConsumerOrigin(known, standby.origin()));
                table.put(copy);
                if (own == null) {
                    stream.events().consumerAdded(copy);
                }
            }
        }
    }

    /** Prepares the copies of a promoted standby. They pass over its extra history up to this sequence. */
    void resumeCopies(long discarded, boolean finalCut) {
        for (ConsumerState consumer : List.copyOf(table.all())) {
            if (consumer.origin() != null) {
                table.edit(consumer, copy -> {
                    CutConsumers.renewProducer(copy, finalCut);
                    copy.skipTo(discarded);
                });
            }
        }
    }

    /** Marks the consumers that clients made on a promoted standby. One with a name of the origin's stands in for that one. */
    void markReaders() {
        Set<String> standIns = stream.features().standby().missingConsumers().keySet();
        for (ConsumerState consumer : List.copyOf(table.all())) {
            boolean reads = stream.config().retention() != RetentionPolicy.LIMITS
                    && consumer.origin() == null
                    && ConsumerRules.counts(consumer.config())
                    && !standIns.contains(consumer.name());
            if (reads != consumer.isMirrorReader()) {
                table.edit(consumer, own -> own.mirrorReader(reads));
            }
        }
    }

    /** A cut brings only what the origin has changed, so a copy that is changed here must be asked for again. */
    private void noteChanged(ConsumerState consumer) {
        if (consumer.origin() != null && stream.features().standby().takesCuts()) {
            stream.features().standby().missConsumer(consumer.name(), "its copy was changed on the mirror");
        }
    }

    /** Pauses a consumer, or resumes it when {@code until} is null; answers whether it is there. */
    boolean pause(String name, Instant until) {
        ConsumerState consumer = table.get(name);
        if (consumer != null) {
            configure(consumer, consumer.config().toBuilder().pauseUntil(until).build());
        }
        return consumer != null;
    }

    private void configure(ConsumerState before, ConsumerConfig next) {
        ConsumerState consumer = table.configure(before, ConsumerRules.withRequiredLevel(next));
        boolean refiltered =
                !before.filter().patterns().equals(consumer.filter().patterns());
        if (refiltered && takesEarlierJobs(consumer)) {
            EarlierJobs earlier = EarlierJobs.after(before.filter(), consumer.filter(), before.earlierJobs());
            consumer = table.edit(consumer, changed -> changed.earlierJobs(earlier));
        }
        noteChanged(consumer);
        stream.touched();
        if (!searches.contains(consumer.name())) {
            stream.events().consumerChanged(consumer, before.config());
        }
        if (refiltered) {
            retention.interestChanged();
        }
    }

    boolean takesEarlierJobs(ConsumerState consumer) {
        return stream.safeRules()
                && stream.config().retention() == RetentionPolicy.WORKQUEUE
                && ConsumerRules.isWorker(consumer);
    }

    /** Removes a consumer; answers whether it was there. */
    boolean remove(String name) {
        ConsumerState state = table.remove(name);
        if (state == null) {
            return false;
        }
        announceRemoval(state);
        release(state);
        return true;
    }

    private void announceRemoval(ConsumerState state) {
        searches.cancel(state.name());
        noteChanged(state);
        stream.touched();
        stream.events().consumerRemoved(state);
    }

    /** Lets go of the messages that the stream kept for a removed consumer. */
    private void release(ConsumerState state) {
        String receiver = ConsumerRules.sourcedBy(state.config());
        if (receiver != null && stream.features().deletions().exists()) {
            stream.features().receivers().add(receiver, false);
        }
        if (state.config().ackPolicy() == AckPolicy.FLOW_CONTROL) {
            retention.flowControlledRemoved();
        }
        if (Retention.retains(state)) {
            retention.interestChanged();
        }
    }

    /** Sets a consumer back; answers the first sequence it will deliver, or 0 when there is no such consumer. */
    long reset(int id, long sequence, SequenceBitmap unfinished) {
        ConsumerState state = started(id);
        if (state == null) {
            return 0;
        }
        noteChanged(state);
        long from = Math.max(1, sequence == 0 ? state.ackFloorStream() + 1 : sequence);
        stream.touched();
        stream.events().consumerReset(table.edit(state, consumer -> {
            consumer.reset(unfinished.size() == 0 ? from : unfinished.after(0));
            if (unfinished.size() > 0) {
                consumer.startWith(unfinished, from - 1);
            }
        }));
        retention.interestChanged();
        return from;
    }

    /** The consumer with this id once it has its start, or null. */
    private ConsumerState started(int id) {
        ConsumerState state = table.get(id);
        if (state == null || searches.isEmpty()) {
            return state;
        }
        searches.finish(state.name());
        return table.get(id);
    }

    /** Applies what a consumer delivered and what came back, in its order. */
    void apply(ByteReader in, long now) {
        ConsumerState state = started((int) in.varint());
        if (state == null || in.varint() != state.epoch()) {
            return;
        }
        stream.touched();
        table.edit(state, consumer -> {
            while (in.hasMore()) {
                apply(consumer, in, now);
            }
        });
    }

    private void apply(ConsumerState consumer, ByteReader in, long now) {
        int op = in.u8();
        switch (op) {
            case ConsumerOps.DELIVER -> {
                long sequence = consumer.deliveredStream() + in.varint();
                consumer.deliver(sequence, now, now + consumer.ackWait(1));
                if (consumer.config().ackPolicy() == AckPolicy.NONE) {
                    retention.acknowledged(consumer, sequence);
                }
            }
            case ConsumerOps.REDELIVER -> {
                long sequence = in.varint();
                PendingSet.Entry entry = consumer.pending().get(sequence);
                int count = entry == null ? 1 : entry.deliveries() + 1;
                consumer.redeliver(sequence, now, now + consumer.ackWait(count));
            }
            case ConsumerOps.ACK -> {
                long sequence = in.varint();
                if (consumer.ack(sequence, now) && sequence < RedrivenMessage.FIRST_KEY) {
                    retention.acknowledged(consumer, sequence);
                }
            }
            case ConsumerOps.ACK_ALL ->
                consumer.ackAll(in.varint(), now, sequence -> retention.acknowledged(consumer, sequence));
            case ConsumerOps.EXHAUST -> consumer.exhaust(in.varint());
            case ConsumerOps.DEFER -> {
                long sequence = in.varint();
                consumer.defer(sequence, now + in.varint());
            }
            case ConsumerOps.NAKED -> consumer.pending().markNaked(in.varint());
            case ConsumerOps.SKIP -> consumer.skipTo(consumer.deliveredStream() + in.varint());
            case ConsumerOps.PASS_OVER -> consumer.passOver(consumer.deliveredStream() + in.varint());
            case ConsumerOps.DELIVER_WAITING -> consumer.deliverWaiting(in.varint(), now, now + consumer.ackWait(1));
            case ConsumerOps.EARLIER_JOB -> {
                // The leader may have written it before it applied another change of filters.
                boolean current = in.varint() == EarlierJobs.tag(consumer.filter());
                consumer.takeEarlierJob(in.varint(), current);
            }
            case ConsumerOps.FORGET -> consumer.forgetGone(in.varint(), in.varint(), stream.store());
            default -> DeadLetterOps.apply(consumer, op, in, sequence -> retention.acknowledged(consumer, sequence));
        }
    }
}
