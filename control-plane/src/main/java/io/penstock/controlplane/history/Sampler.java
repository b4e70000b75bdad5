package io.penstock.controlplane.history;

import io.penstock.controlplane.account.AccountEntity;
import io.penstock.controlplane.account.AccountRepository;
import io.penstock.controlplane.broker.Broker;
import io.penstock.controlplane.problem.ProblemException;
import io.penstock.controlplane.sample.Sample;
import io.penstock.controlplane.sample.SampleBounds;
import io.penstock.controlplane.sample.SampleReader;
import io.penstock.controlplane.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.jboss.logging.Logger;

/** Takes one account's sample, stores it and tells the observers of {@link Sampled}. */
@ApplicationScoped
public class Sampler {
    private static final Logger LOG = Logger.getLogger(Sampler.class);

    /** An account that waits longer than this for its next sample gives up its connection to the broker. */
    private static final Duration KEEP_CONNECTION = Duration.ofMinutes(2);

    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final SampleQueue queue;
    private final SampleReader reader;
    private final Recorder recorder;
    private final Broker broker;
    private final Event<Sampled> sampled;
    private final Clock clock;

    Sampler(
            Tenancy tenancy,
            AccountRepository accounts,
            SampleQueue queue,
            SampleReader reader,
            Recorder recorder,
            Broker broker,
            Event<Sampled> sampled,
            Clock clock) {
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.queue = queue;
        this.reader = reader;
        this.recorder = recorder;
        this.broker = broker;
        this.sampled = sampled;
        this.clock = clock;
    }

    /** Samples the account whether it is due or not, unless a worker is at it. */
    public void sampleNow(String accountId) {
        queue.take(accountId, clock.instant()).ifPresent(task -> sample(task, SampleBounds.FULL));
    }

    void sample(SampleQueue.Task task, SampleBounds bounds) {
        try {
            if (isDeleted(task)) {
                postpone(task, recorder.pace().interval(), recorder.pace().idleInterval(), task.large(), 0);
                return;
            }
            Sample sample = reader.everything(task.orgId(), task.accountId(), bounds);
            if (!bounds.equals(SampleBounds.FULL) && !bounds.holds(sample.streamTotal(), sample.consumerTotal())) {
                // It has outgrown these workers, and goes to those of large accounts at once.
                postpone(task, Duration.ZERO, Duration.ZERO, true, 0);
                return;
            }
            recorder.record(task, sample, Duration.between(sample.time(), clock.instant()))
                    .ifPresent(wait -> announce(task, sample, wait));
        } catch (RuntimeException failed) {
            Logger.Level level = failed instanceof ProblemException ? Logger.Level.DEBUG : Logger.Level.WARN;
            LOG.logf(level, failed, "cannot sample %s", task.accountId());
            Duration wait = recorder.pace().afterFailures(task.failures() + 1);
            postpone(task, recorder.pace().interval(), wait, task.large(), task.failures() + 1);
        }
    }

    private void announce(SampleQueue.Task task, Sample sample, Duration wait) {
        try {
            sampled.fire(new Sampled(task.orgId(), sample));
        } catch (RuntimeException failed) {
            LOG.warnf(failed, "an observer failed on the sample of %s", task.accountId());
        }
        if (wait.compareTo(KEEP_CONNECTION) > 0) {
            broker.release(task.accountId());
        }
    }

    private boolean isDeleted(SampleQueue.Task task) {
        return tenancy.runAs(task.orgId(), scope -> {
            AccountEntity account = accounts.findById(task.accountId());
            return account == null || account.deletedAt != null;
        });
    }

    private void postpone(SampleQueue.Task task, Duration least, Duration wait, boolean large, int failures) {
        Instant now = clock.instant();
        recorder.postpone(task, new SampleQueue.Next(now.plus(least), now.plus(wait), large, failures), now);
    }
}
