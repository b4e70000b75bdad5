package io.penstock.jetstream.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * What clients were told about their jobs, and the two promises that follow. An acknowledged job exists somewhere until it
 * is finished, unless it was deleted on request or was uncopied when its origin's disks were lost. A job whose ack was
 * confirmed does not run again, unless it changed within the state's age at an unplanned promotion.
 */
final class TestingJobs {
    private static final class Job {
        /** When it was last published or worked on. */
        long changedAt;

        /** When it was last acknowledged, or entered or left the dead letters. */
        long workedAt;

        boolean stored;
        boolean dead;
        boolean ackSent;
        boolean ackConfirmed;
        boolean uncopied;
        boolean mayBeGone;
        boolean mayRepeat;

        boolean isOwed() {
            return stored && !ackSent && !mayBeGone;
        }
    }

    private final Map<String, Job> jobs = new LinkedHashMap<>();
    private final LongSupplier clock;

    TestingJobs(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the name of a new job, which is also its payload. */
    String add() {
        String name = "j" + (jobs.size() + 1);
        jobs.put(name, new Job());
        return name;
    }

    void stored(String name) {
        jobs.get(name).stored = true;
        jobs.get(name).changedAt = clock.getAsLong();
    }

    void delivered(String name) {
        Job job = jobs.get(name);
        assertThat(job.ackConfirmed && !job.mayRepeat)
                .withFailMessage("%s runs again after its ack was confirmed", name)
                .isFalse();
    }

    void acked(String name, boolean confirmed) {
        Job job = jobs.get(name);
        job.ackSent = true;
        job.ackConfirmed |= confirmed;
        work(job);
    }

    private void work(Job job) {
        job.workedAt = clock.getAsLong();
        job.changedAt = job.workedAt;
    }

    void deadLetters(Set<String> names) {
        jobs.forEach((name, job) -> {
            if (job.dead != names.contains(name)) {
                job.dead = !job.dead;
                work(job);
            }
        });
    }

    /** A redrive gives a consumer the jobs some time before they leave the dead letters. */
    void redriveBegan() {
        jobs.values().stream().filter(job -> job.dead).forEach(this::work);
    }

    void deleted(String name) {
        jobs.get(name).mayBeGone = true;
    }

    void allDeleted() {
        jobs.keySet().forEach(this::deleted);
    }

    /** The standby will be promoted with the state that its origin had at this time. */
    void uncopiedSince(long time) {
        for (Job job : jobs.values()) {
            job.uncopied |= job.changedAt >= time;
            job.mayRepeat |= job.workedAt >= time;
        }
    }

    /** An older state that has the job is used again. */
    void mayRepeat(String name) {
        jobs.get(name).mayRepeat = true;
    }

    void originLostDisks() {
        jobs.values().forEach(job -> job.mayBeGone |= job.uncopied);
    }

    void allCopied() {
        jobs.values().forEach(job -> job.uncopied = false);
    }

    void assertOwedAreAmong(Set<String> held) {
        assertThat(owed(name -> !held.contains(name)))
                .as("acknowledged jobs that are nowhere")
                .isEmpty();
    }

    void assertAllFinished() {
        assertThat(owed(_ -> true)).as("acknowledged jobs that no worker gets").isEmpty();
    }

    private List<String> owed(Predicate<String> test) {
        return jobs.keySet().stream()
                .filter(name -> jobs.get(name).isOwed() && test.test(name))
                .toList();
    }
}
