package io.penstock.controlplane.streams.message;

import static io.penstock.controlplane.streams.message.Slots.Kind.EXPORT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.testing.Await;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SlotsTest {
    private final AtomicLong seconds = new AtomicLong();
    private final Slots slots = new Slots(() -> seconds.get() * 1_000_000_000);
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @AfterEach
    void endTransfers() {
        end.complete(null);
    }

    /** Starts a transfer, and returns once it runs, waits or is refused. */
    private void transfer(String org, long mebibytes, CompletableFuture<Void> until) {
        Slots.Progress progress = new Slots.Progress(() -> mebibytes << 20, () -> events.add(org + " displaced"));
        Thread thread = Thread.ofPlatform().start(() -> {
            try {
                slots.inTurn(EXPORT, org, progress, () -> events.add(org + " runs") ? until.join() : null);
            } catch (ProblemException refused) {
                events.add(org + " " + refused.code().status());
            }
        });
        List<Thread.State> settled = List.of(Thread.State.WAITING, Thread.State.TIMED_WAITING, Thread.State.TERMINATED);
        Await.until(Duration.ofSeconds(60), () -> settled.contains(thread.getState()) ? true : null);
    }

    private void awaitEvents(String... expected) {
        Await.until(Duration.ofSeconds(60), () -> events.size() >= expected.length ? true : null);
        assertThat(events).containsExactly(expected);
        events.clear();
    }

    @Test
    void aWaitingTransferDisplacesTheSlowestOnceItsGraceIsOver() {
        transfer("fast", 100, end);
        transfer("slow", 2, end);
        transfer("slowest", 1, end);
        transfer("quick", 100, end);
        events.clear();

        seconds.set(11);
        transfer("new", 0, end);
        transfer("new", 0, end);
        awaitEvents("new 429");
        seconds.set(13);
        awaitEvents("slowest displaced", "new runs");
    }

    @Test
    void aStalledTransferIsDisplacedBeforeALongOneThatIsFurtherBehind() {
        transfer("long", 500, end);
        seconds.set(1_000);
        transfer("stalled", 0, end);
        List.of("a", "b").forEach(org -> transfer(org, 100, end));
        events.clear();

        seconds.set(1_011);
        transfer("new", 0, end);
        awaitEvents("stalled displaced", "new runs");
    }

    @Test
    void aFreedSlotGoesToTheFirstInLineAndBriskTransfersAreNeverDisplaced() {
        CompletableFuture<Void> early = new CompletableFuture<>();
        transfer("a", 100, early);
        List.of("b", "c", "d").forEach(org -> transfer(org, 100, end));
        events.clear();

        transfer("first", 100, end);
        transfer("second", 100, end);
        early.complete(null);
        awaitEvents("first runs");
        seconds.set(30);
        awaitEvents("second 503");
    }

    /** Holds a slot for each organisation at the same time. */
    private int nested(List<String> organizations) {
        return organizations.isEmpty()
                ? 0
                : slots.in(
                        EXPORT,
                        organizations.getFirst(),
                        () -> 1 + nested(organizations.subList(1, organizations.size())));
    }

    @Test
    void boundsEachOrganizationAndAllOfThemAndFreesSlotsAfterAFailure() {
        assertThatThrownBy(() -> nested(List.of("a", "a"))).hasMessageContaining("Your organisation");
        assertThatThrownBy(() -> nested(List.of("a", "b", "c", "d", "e"))).hasMessageContaining("busy");
        assertThat(nested(List.of("a", "b", "c", "d"))).isEqualTo(4);
    }
}
