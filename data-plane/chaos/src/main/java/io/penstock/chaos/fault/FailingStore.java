package io.penstock.chaos.fault;

import io.penstock.testkit.s3.TestingS3;
import io.penstock.testkit.s3.TestingS3.Failure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Until closed, the object store alternates between working and each of its failures. */
public final class FailingStore implements AutoCloseable {
    private static final long PHASE_SECONDS = 3;

    private final TestingS3 store;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Failure> failures = new ArrayList<>(EnumSet.complementOf(EnumSet.of(Failure.NONE)));
    private int phase;

    public FailingStore(TestingS3 store, Random random) {
        this.store = store;
        Collections.shuffle(failures, random);
        var _ = timer.scheduleAtFixedRate(this::nextPhase, 0, PHASE_SECONDS, TimeUnit.SECONDS);
    }

    private void nextPhase() {
        store.fail(phase % 2 == 0 ? failures.get(phase / 2 % failures.size()) : Failure.NONE);
        phase++;
    }

    @Override
    public void close() {
        timer.close();
        store.fail(Failure.NONE);
    }
}
