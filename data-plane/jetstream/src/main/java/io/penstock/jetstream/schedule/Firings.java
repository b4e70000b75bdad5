package io.penstock.jetstream.schedule;

import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.ScheduleRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.schedule.Schedule;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.protocol.schedule.TimeZones;
import io.penstock.protocol.schedule.Timing;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Works out one record for schedules that are due: the message that each stores, and when it is due next. Owned by the loop. */
final class Firings {
    /** A schedule whose message cannot be read is put off by this much, so that it does not hold up the others. */
    private static final long UNREADABLE_PAUSE_NANOS = 5 * Timing.SECOND;

    /** A read brings the messages behind it too, so this many sequences need none of their own. */
    private static final int READ_AHEAD_MESSAGES = 64;

    private final StreamMachine stream;
    private final StreamStore store;
    private final long now;
    private final ScheduleRecord record;
    private final List<Runnable> reads = new ArrayList<>(0);
    private long lastRead = -READ_AHEAD_MESSAGES;
    private int size;
    private int fired;
    private StorageException unreadable;
    private NotCachedException miss;

    Firings(StreamMachine stream, long now) {
        this.stream = stream;
        this.store = stream.store();
        this.now = now;
        this.record = new ScheduleRecord(stream.id());
    }

    /** Takes a schedule; with {@code readAhead}, one that is not in memory only adds to the {@link #reads}. */
    void add(long sequence, long due, boolean readAhead) {
        size++;
        try {
            if (readAhead && isCold(sequence)) {
                return;
            }
            StoredMessage message = store.load(sequence);
            Schedule schedule = message == null ? null : Schedule.of(message.headers());
            ZoneId zone =
                    schedule == null || schedule.zone() == null ? ZoneOffset.UTC : TimeZones.find(schedule.zone());
            if (schedule == null || !schedule.isComplete()) {
                record.plan(sequence, due, ScheduleIndex.ABSENT);
            } else if (zone == null) {
                record.plan(sequence, due, Timing.NEVER);
            } else if (due == ScheduleIndex.UNPLANNED) {
                record.plan(sequence, due, schedule.timing().after(message.timestampNanos(), zone));
            } else {
                fire(message, schedule, due, zone, readAhead);
            }
        } catch (NotCachedException e) {
            miss = e;
            record.plan(sequence, due, now + Timing.SECOND);
        } catch (StorageException e) {
            unreadable = e;
            record.plan(sequence, due, now + UNREADABLE_PAUSE_NANOS);
        }
    }

    private boolean isCold(long sequence) {
        if (sequence >= lastRead && sequence - lastRead < READ_AHEAD_MESSAGES) {
            return true;
        }
        Runnable read = ArchiveFetch.diskRead(store, sequence);
        if (read != null) {
            reads.add(read);
            lastRead = sequence;
        }
        return read != null;
    }

    private void fire(StoredMessage message, Schedule schedule, long due, ZoneId zone, boolean readAhead) {
        SubjectState sampled = schedule.source() == null ? null : store.subject(schedule.source());
        if (sampled != null && readAhead && isCold(sampled.lastSequence())) {
            return;
        }
        StoredMessage copied = sampled == null ? message : store.load(sampled.lastSequence());
        long next = schedule.timing().repeats() ? schedule.timing().after(due, zone) : Timing.NEVER;
        if (next <= now) {
            // Firings that were missed collapse into this one.
            next = schedule.timing().after(now, zone);
        }
        record.fire(
                message,
                due,
                next,
                schedule.target(),
                named(schedule.firedHeaders(copied.headers(), message.subject(), next), message, copied),
                copied.payload());
        fired++;
    }

    /** After a failover, the schedule's sequence tells whether the standby has made the firing too. */
    private byte[] named(byte[] headers, StoredMessage schedule, StoredMessage copied) {
        if (!stream.features().deletions().exists()) {
            return headers;
        }
        byte[] named = HeaderEdits.set(headers, Schedule.SEQUENCE, Long.toString(schedule.sequence()));
        // The schedule was admitted for a firing without this header.
        return ScheduleRecord.fits(stream.config(), named, copied.payload()) ? named : headers;
    }

    ScheduleRecord record() {
        return record;
    }

    /** What has to run off the loop before the record is worked out again; empty when it is complete. */
    List<Runnable> reads() {
        return reads;
    }

    int size() {
        return size;
    }

    int fired() {
        return fired;
    }

    /** A sampled message that was archived before the stream allowed schedules, or null. Its firing is put off. */
    NotCachedException miss() {
        return miss;
    }

    /** The last failure to read a message, or null. */
    StorageException unreadable() {
        return unreadable;
    }
}
