package io.penstock.jetstream.schedule;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.EgressPace;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.PublishResult;
import io.penstock.jetstream.state.ScheduleRecord;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.jetstream.stream.StreamFeature;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.StreamWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamStatus;
import io.penstock.protocol.schedule.Timing;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fires the schedules of one stream, with one timer and one record in flight. Owned by the loop. */
public final class Scheduler implements StreamFeature {
    private static final Logger LOG = LoggerFactory.getLogger(Scheduler.class);
    private static final int MAX_RECORD_SCHEDULES = 256;
    private static final int MAX_RECORD_READS = 8;
    private static final int MAX_RECORD_BYTES = 256 << 10;

    /** The pause after a limit refused the firings. */
    private static final long RETRY_NANOS = 1_000_000_000L;

    /** The wall clock may be set meanwhile. */
    private static final long LONGEST_WAIT_NANOS = 10_000_000_000L;

    private final StreamLeader stream;
    private final GroupLoop loop;
    private final ScheduleIndex index;
    private final ArchiveFetch archive;
    private final EgressPace pace;
    private boolean running;

    /** Whether a record or a read is under way, or a pause after one. */
    private boolean busy;

    private GroupLoop.Timer timer;
    private long timerDue = Timing.NEVER;

    /** When it last began to fire after a rest; {@link Timing#NEVER} while a limit refuses the firings. */
    private long resumedAt;

    private long failed;
    private ApiError error;

    public Scheduler(StreamLeader stream) {
        this.stream = stream;
        this.loop = stream.group().loop();
        this.index = stream.machine().features().schedules();
        this.pace = new EgressPace(stream.account());
        this.archive = ArchiveFetch.withoutDeadline(
                stream.group().loopContext(), stream.machine().account());
    }

    @Override
    public void start() {
        resumedAt = loop.now();
        reconfigured();
    }

    @Override
    public void reconfigured() {
        StreamConfig config = stream.machine().config();
        resumedAt = running || resumedAt == Timing.NEVER ? resumedAt : loop.now();
        running = !config.sealed()
                && !MetadataFlag.SUSPENDED.isSet(config)
                && !stream.account().role(config).yields();
        cancel();
        arm();
    }

    @Override
    public void regionsChanged() {
        reconfigured();
    }

    @Override
    public void stop() {
        running = false;
        archive.release();
        cancel();
    }

    @Override
    public void stored(long sequence, String subject) {
        arm();
    }

    /** After an outage, a schedule that is overdue fires before its age removes it. A full account needs expiry first. */
    @Override
    public boolean precedesExpiry(long time) {
        return running
                && resumedAt != Timing.NEVER
                && index.nextDue(0) <= Math.min(loop.now(), Math.max(time, resumedAt));
    }

    private void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        timerDue = Timing.NEVER;
    }

    private void arm() {
        long due = running && !busy ? index.nextDue(0) : Timing.NEVER;
        if (due < timerDue) {
            cancel();
            timerDue = due;
            timer = loop.schedule(Math.min(LONGEST_WAIT_NANOS, due - loop.now()), () -> {
                cancel();
                fire(true, MAX_RECORD_SCHEDULES);
            });
        }
    }

    /** @param readAhead whether a message that is not in memory is first read off the loop */
    private void fire(boolean readAhead, int most) {
        if (stream.group().loopContext().clock().expiryPaused()
                || stream.promotionCheck().isPending()) {
            busy = true;
            goOn(RETRY_NANOS);
            return;
        }
        long held = pace.isWaiting() ? pace.remaining(loop.steady()) : 0;
        if (held > 0) {
            busy = true;
            goOn(held);
            return;
        }
        long now = loop.now();
        Firings firings = new Firings(stream.machine(), now);
        if (running) {
            index.forEachDue(now, (sequence, due) -> {
                firings.add(sequence, due, readAhead);
                return firings.size() < most
                        && firings.reads().size() < MAX_RECORD_READS
                        && firings.record().length() < MAX_RECORD_BYTES;
            });
        }
        List<Runnable> reads = firings.reads();
        busy = firings.size() > 0;
        if (!reads.isEmpty()) {
            stream.group()
                    .loopContext()
                    .background(
                            () -> {
                                reads.forEach(Runnable::run);
                                return null;
                            },
                            (_, _) -> fire(false, firings.size()));
        } else if (busy) {
            propose(firings);
        } else {
            arm();
        }
    }

    private void propose(Firings firings) {
        if (firings.miss() != null && !archive.waiting()) {
            archive.start(stream.machine().store(), firings.miss(), failure -> {
                error = failure == null ? error : JsError.STREAM_GENERAL_ERROR.of(failure.description());
            });
        }
        if (firings.unreadable() != null) {
            LOG.warn(
                    "stream {}: a schedule waits, because a message cannot be read: {}",
                    stream.machine().name(),
                    firings.unreadable().getMessage());
            error = JsError.STREAM_GENERAL_ERROR.of("a message cannot be read from storage");
        }
        byte[] record = firings.record().toBytes();
        stream.write(
                record,
                firings.fired() == 0 ? 0 : record.length + firings.fired() * StreamWriter.STORING_OVERHEAD,
                new Waiter() {
                    @Override
                    public void applied(ApplyResult result) {
                        if (result instanceof ScheduleRecord.Result(List<PublishResult> fired)) {
                            fired.forEach(Scheduler.this::count);
                            resumedAt = Math.min(resumedAt, loop.now());
                            pace.sent(record.length, loop.steady());
                            goOn(0);
                        } else {
                            error = result instanceof ApplyResult.Refused refused ? refused.error() : error;
                            resumedAt = Timing.NEVER;
                            goOn(RETRY_NANOS);
                        }
                    }

                    @Override
                    public void unknown(Throwable cause) {
                        goOn(RETRY_NANOS);
                    }
                });
    }

    private void count(PublishResult firing) {
        error = firing.error;
        failed += firing.error == null ? 0 : 1;
    }

    private void goOn(long pauseNanos) {
        var _ = loop.schedule(pauseNanos, () -> {
            busy = false;
            arm();
        });
    }

    /** For {@code STREAM.STATUS}; null when the stream allows no schedules. */
    public static StreamStatus.Schedules statusOf(StreamLeader stream) {
        Scheduler scheduler = stream.feature(Scheduler.class);
        if (scheduler == null) {
            return null;
        }
        long next = scheduler.index.nextDue(ScheduleIndex.UNPLANNED + 1);
        return new StreamStatus.Schedules(
                scheduler.index.size(),
                next == Timing.NEVER ? null : GoTime.instant(next),
                scheduler.failed,
                scheduler.error);
    }
}
