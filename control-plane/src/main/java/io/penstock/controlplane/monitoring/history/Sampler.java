package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.activity.sample.SampleReader;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Takes one account's sample, stores it and tells the observers of {@link Sampled}. */
@ApplicationScoped
public class Sampler {
    private static final Logger LOG = Logger.getLogger(Sampler.class);

    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final SampleQueue queue;
    private final SampleStore store;
    private final SampleReader reader;
    private final Recorder recorder;
    private final Event<FoundDeleted> foundDeleted;
    private final Event<Sampled> sampled;
    private final Clock clock;

    Sampler(
            Tenancy tenancy,
            AccountRepository accounts,
            SampleQueue queue,
            SampleStore store,
            SampleReader reader,
            Recorder recorder,
            Event<FoundDeleted> foundDeleted,
            Event<Sampled> sampled,
            Clock clock) {
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.queue = queue;
        this.store = store;
        this.reader = reader;
        this.recorder = recorder;
        this.foundDeleted = foundDeleted;
        this.sampled = sampled;
        this.clock = clock;
    }

    /** Samples the account whether it is due or not, unless a worker is at it. */
    public void sampleNow(String accountId) {
        queue.take(accountId, clock.instant()).ifPresent(task -> sample(task, SampleBounds.FULL));
    }

    void sample(SampleQueue.Task task, SampleBounds bounds) {
        try {
            Before before = before(task);
            if (before.deleted()) {
                postpone(task, recorder.pace().interval(), recorder.pace().idleInterval(), task.large(), 0);
                return;
            }
            Sample sample = reader.everything(task.orgId(), task.accountId(), bounds);
            if (!bounds.equals(SampleBounds.FULL) && !bounds.holds(sample.streamTotal(), sample.consumerTotal())) {
                // It has outgrown these workers, and goes to those of large accounts at once.
                postpone(task, Duration.ZERO, Duration.ZERO, true, 0);
                return;
            }
            if (recorder.record(task, before.sample(), sample, Duration.between(sample.time(), clock.instant()))) {
                announce(task, sample);
            }
        } catch (RuntimeException failed) {
            Logger.Level level = failed instanceof ProblemException ? Logger.Level.DEBUG : Logger.Level.WARN;
            LOG.logf(level, failed, "cannot sample %s", task.accountId());
            Duration wait = recorder.pace().afterFailures(task.failures() + 1);
            postpone(task, recorder.pace().interval(), wait, task.large(), task.failures() + 1);
        }
    }

    private void announce(SampleQueue.Task task, Sample sample) {
        try {
            sampled.fire(new Sampled(task.orgId(), sample));
        } catch (RuntimeException failed) {
            LOG.warnf(failed, "an observer failed on the sample of %s", task.accountId());
            // Alert rules keep an account awake, and they may not have run.
            tenancy.runAs(task.orgId(), _ -> {
                queue.wake(
                        task.accountId(), clock.instant().plus(recorder.pace().interval()));
                return null;
            });
        }
    }

    private record Before(boolean deleted, Optional<StoredSample> sample) {}

    private Before before(SampleQueue.Task task) {
        return tenancy.runAs(task.orgId(), scope -> {
            AccountEntity account = accounts.findById(task.accountId());
            if (account != null && account.deletedAt != null) {
                foundDeleted.fire(new FoundDeleted(scope, account));
            }
            return new Before(account == null || account.deletedAt != null, store.find(task.accountId()));
        });
    }

    private void postpone(SampleQueue.Task task, Duration least, Duration wait, boolean large, int failures) {
        Instant now = clock.instant();
        recorder.postpone(task, new SampleQueue.Next(now.plus(least), now.plus(wait), large, failures), now);
    }
}
