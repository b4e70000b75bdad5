package io.penstock.benchmarks.latency;

import io.penstock.benchmarks.process.Usage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongPredicate;
import org.HdrHistogram.Histogram;

/** Publishes on a fixed schedule. Latency starts at the intended send time, so a stalled sender hides no delay. */
final class OpenLoop implements Target.Events {
    /** How long after the end of a phase its messages may still arrive. */
    private static final long DRAIN_NANOS = 30_000_000_000L;

    /** @param faults empty if every message was acknowledged and delivered once */
    record Result(Histogram latencies, List<Histogram> bySecond, Usage usage, String faults) {
        double millisAt(double percentile) {
            return latencies.getValueAtPercentile(percentile) / 1e6;
        }
    }

    private record Run(long begin, Tally tally) {}

    private final byte[] body = new byte[Target.MESSAGE_BYTES];
    private volatile Run current = new Run(0, new Tally(1, 0));

    OpenLoop() {
        new Random(1).nextBytes(body);
    }

    Result run(Target target, Phase phase) throws IOException {
        return run(target, phase, _ -> false);
    }

    /** @param goesOn given the {@link System#nanoTime} at which the schedule ends, whether to add a second to it */
    Result run(Target target, Phase phase, LongPredicate goesOn) throws IOException {
        Tally tally = new Tally(phase.rate(), phase.seconds());
        int count = phase.rate() * phase.seconds();
        long limit = tally.due(count) + DRAIN_NANOS;
        Usage before = Usage.of(target.pids());
        long begin = System.nanoTime();
        current = new Run(begin, tally);
        for (int number = 0; number < count && System.nanoTime() - begin < limit; number++) {
            send(target, begin, number, begin + tally.due(number));
            if (number == count - 1 && goesOn.test(begin + tally.due(count))) {
                tally.addSecond();
                count += phase.rate();
                limit = tally.due(count) + DRAIN_NANOS;
            }
        }
        target.flush();
        while (!tally.complete() && System.nanoTime() - begin < limit) {
            LockSupport.parkNanos(2_000_000);
        }
        Histogram latencies = tally.finish(System.nanoTime() - begin);
        String faults = phase.kind() == Phase.Kind.RESTART && tally.complete() ? "" : tally.faults();
        return new Result(latencies, tally.bySecond(), Usage.of(target.pids()).since(before), faults);
    }

    private void send(Target target, long begin, int number, long due) throws IOException {
        while (due - System.nanoTime() > 0) {
            target.flush();
            LockSupport.parkNanos(due - System.nanoTime());
        }
        ByteBuffer.wrap(body).putLong(begin).putInt(number);
        target.publish(body);
    }

    @Override
    public void acknowledged() {
        current.tally().acknowledged();
    }

    @Override
    public void failed(String reason) {
        current.tally().failed(reason);
    }

    @Override
    public void delivered(ByteBuffer message) {
        Run run = current;
        if (message.getLong() == run.begin()) {
            run.tally().delivered(message.getInt(), System.nanoTime() - run.begin());
        } else {
            failed("a message of an earlier phase arrived");
        }
    }
}
